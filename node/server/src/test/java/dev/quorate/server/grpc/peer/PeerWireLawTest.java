package dev.quorate.server.grpc.peer;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.server.grpc.wire.Encodings.assertHasOnly;
import static dev.quorate.server.grpc.wire.Encodings.decode;
import static dev.quorate.server.grpc.wire.Encodings.outcome;
import static dev.quorate.server.grpc.wire.Encodings.specified;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.quorate.core.Seeds;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.ExchangeResponse;
import dev.quorate.proto.peer.v1.Offered;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.proto.peer.v1.PeerKey;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Read;
import dev.quorate.proto.peer.v1.ReadReply;
import dev.quorate.proto.peer.v1.Replicate;
import dev.quorate.proto.peer.v1.Replicated;
import dev.quorate.proto.peer.v1.StoreEntry;
import dev.quorate.proto.peer.v1.Vote;
import dev.quorate.proto.peer.v1.Voted;
import dev.quorate.server.grpc.wire.Encodings;
import dev.quorate.server.grpc.wire.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages between nodes that have their own code have the bytes and the meaning that the generated classes give them. */
class PeerWireLawTest {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    /** The kinds that keep their generated classes, but for a few. */
    private static final Set<String> RARE = Stream.of(PeerOperation.getDescriptor(), PeerAnswer.getDescriptor())
            .flatMap(type -> type.getRealOneofs().get(0).getFields().stream())
            .map(FieldDescriptor::getName)
            .filter(name -> !List.of("read", "replicate", "vote", "store_entry", "replicated", "voted", "refused")
                    .contains(name))
            .collect(Collectors.toSet());

    @Test
    void batchesHaveTheBytesOfTheGeneratedClasses() {
        forEachSeed(1000, seed -> {
            Random random = new Random(seed);
            RequestBatch requests = new RequestBatch();
            AnswerBatch answers = new AnswerBatch();
            ExchangeRequest.Builder request = ExchangeRequest.newBuilder();
            ExchangeResponse.Builder response = ExchangeResponse.newBuilder();
            for (int i = random.nextInt(12); i > 0; i--) {
                long id = anyNumber(random);
                PeerRequest asked = PeerMessages.anyRequest(random);
                PeerReply reply = PeerMessages.anyReply(random);
                int loop = random.nextBoolean() ? WireOperation.LOOP_OF_STREAM : random.nextInt(3);
                requests.operations.add(new WireOperation(id, loop, asked, TIMEOUT));
                PeerOperation.Builder operation = GeneratedPeerCodec.operation(id, asked, TIMEOUT).toBuilder();
                request.addOperations(loop == WireOperation.LOOP_OF_STREAM ? operation : operation.setLoop(loop));
                requests.answers.add(new WireAnswer(id, reply));
                request.addAnswers(GeneratedPeerCodec.answer(id, reply));
            }
            answers.answers.addAll(requests.answers);
            response.addAllAnswers(request.getAnswersList());
            if (random.nextBoolean()) {
                requests.greeting =
                        PeerGreeting.newBuilder().setBoot(anyNumber(random)).build();
                answers.greeting = requests.greeting;
                request.setGreeting(requests.greeting);
                response.setGreeting(requests.greeting);
            }
            if (random.nextBoolean()) {
                requests.share = random.nextInt(3);
                answers.share = requests.share;
                request.setShare(requests.share);
                response.setShare(requests.share);
            }
            answers.receiving = random.nextBoolean();
            response.setReceiving(answers.receiving);
            requests.answeredStream = anyNumber(random);
            requests.clusterMillis = anyNumber(random);
            answers.load = random.nextInt(3);
            answers.ringVersion = anyNumber(random);
            answers.clusterMillis = anyNumber(random);
            request.setAnsweredStream(requests.answeredStream).setClusterMillis(requests.clusterMillis);
            response.setLoad(answers.load).setRingVersion(answers.ringVersion).setClusterMillis(answers.clusterMillis);

            assertThat(requests.toByteArray()).isEqualTo(request.build().toByteArray());
            assertThat(answers.toByteArray()).isEqualTo(response.build().toByteArray());
            assertThat(Encodings.received(request.build(), RequestBatch::read).operations.stream()
                            .map(WireMessage::size)
                            .toList())
                    .isEqualTo(request.getOperationsList().stream()
                            .map(PeerOperation::getSerializedSize)
                            .toList());
        });
    }

    private static long anyNumber(Random random) {
        return random.nextInt(4) == 0 ? 0 : random.nextLong();
    }

    @Test
    @Tag("full")
    void anyBytesAreTheRequestsThatTheGeneratedClassesFind() {
        Set<Class<?>> seen = new HashSet<>();
        forEachSeed(3000, seed -> {
            byte[] bytes = encodings(new Random(seed)).any(ExchangeRequest.getDescriptor());

            assertThat(outcome(() -> {
                        RequestBatch batch = decode(bytes, RequestBatch::read);
                        List<Object> all = common(batch);
                        all.add(batch.answeredStream);
                        batch.operations.forEach(each ->
                                all.addAll(List.of(each.id(), each.loop(), each.timeout(), outcome(each::request))));
                        all.forEach(part -> seen.add(part.getClass()));
                        return all;
                    }))
                    .isEqualTo(outcome(() -> {
                        ExchangeRequest batch = specified(ExchangeRequest.getDefaultInstance(), bytes);
                        List<Object> all = common(
                                batch.getAnswersList(),
                                batch.hasGreeting()
                                        ? ExchangeRequest.parseFrom(bytes).getGreeting()
                                        : null,
                                batch.hasShare() ? batch.getShare() : 100,
                                batch.getClusterMillis());
                        all.add(batch.getAnsweredStream());
                        for (PeerOperation each : batch.getOperationsList()) {
                            Duration timeout = Duration.ofNanos(1000 * Integer.toUnsignedLong(each.getTimeoutMicros()));
                            int loop = each.hasLoop()
                                    ? PeerStream.withinLoops(each.getLoop())
                                    : WireOperation.LOOP_OF_STREAM;
                            all.addAll(List.of(
                                    each.getId(), loop, timeout, outcome(() -> GeneratedPeerCodec.request(each))));
                        }
                        return all;
                    }));
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(seen)
                    .contains(
                            PeerRequest.Read.class,
                            PeerRequest.Replicate.class,
                            PeerRequest.Offer.class,
                            PeerReply.Offered.class,
                            PeerRequest.Vote.class,
                            PeerRequest.StoreEntry.class,
                            PeerRequest.CatchUp.class,
                            PeerReply.ReadReply.class,
                            PeerReply.Replicated.class,
                            PeerReply.VoteCast.class,
                            PeerReply.Refused.class);
        }
    }

    @Test
    void anyBytesAreTheAnswersThatTheGeneratedClassesFind() {
        forEachSeed(2000, seed -> {
            byte[] bytes = encodings(new Random(seed)).any(ExchangeResponse.getDescriptor());

            assertThat(outcome(() -> {
                        AnswerBatch batch = decode(bytes, AnswerBatch::read);
                        return List.of(common(batch), batch.load, batch.ringVersion, batch.receiving);
                    }))
                    .isEqualTo(outcome(() -> {
                        ExchangeResponse batch = specified(ExchangeResponse.getDefaultInstance(), bytes);
                        return List.of(
                                common(
                                        batch.getAnswersList(),
                                        batch.hasGreeting()
                                                ? ExchangeResponse.parseFrom(bytes)
                                                        .getGreeting()
                                                : null,
                                        batch.hasShare() ? batch.getShare() : 100,
                                        batch.getClusterMillis()),
                                batch.getLoad(),
                                batch.getRingVersion(),
                                batch.getReceiving());
                    }));
        });
    }

    private static List<Object> common(PeerBatch batch) {
        List<Object> all =
                new ArrayList<>(List.of(Optional.ofNullable(batch.greeting), batch.share, batch.clusterMillis));
        batch.answers.forEach(each -> all.addAll(List.of(each.id(), outcome(each::reply))));
        return all;
    }

    private static List<Object> common(
            List<PeerAnswer> answers, @Nullable PeerGreeting greeting, int share, long clusterMillis) {
        List<Object> all = new ArrayList<>(List.of(Optional.ofNullable(greeting), share, clusterMillis));
        answers.forEach(each -> all.addAll(List.of(each.getId(), outcome(() -> GeneratedPeerCodec.reply(each)))));
        return all;
    }

    private static Encodings encodings(Random random) {
        return new Encodings(
                random,
                field -> field.getName().equals("object") && random.nextInt(8) > 0
                        ? PeerMessages.anyObject(random).encoded().toByteArray()
                        : null,
                RARE);
    }

    @Test
    void theOwnCodeKnowsEveryField() {
        assertHasOnly(
                ExchangeRequest.getDescriptor(), "greeting operations answers answered_stream share cluster_millis");
        assertHasOnly(
                ExchangeResponse.getDescriptor(), "greeting answers load ring_version share cluster_millis receiving");
        assertHasOnly(PeerKey.getDescriptor(), "bucket key");
        assertHasOnly(Read.getDescriptor(), "key standing_for row_epoch for_touch handover");
        assertHasOnly(
                Replicate.getDescriptor(),
                "key object cause hint_for expires_at row_epoch as_of conditional changed_seconds call overwrites offered_attempt offer_age_millis handover");
        assertHasOnly(Offered.getDescriptor(), "outcome");
        assertHasOnly(Vote.getDescriptor(), "key object row_epoch as_of known_ballot adds_value indexes_since");
        assertHasOnly(StoreEntry.getDescriptor(), "key object row_epoch as_of for_build");
        assertHasOnly(ReadReply.getDescriptor(), "object");
        assertHasOnly(Replicated.getDescriptor(), "beside alone");
        assertHasOnly(Voted.getDescriptor(), "promised accepted object");
        assertHasOnly(
                PeerOperation.getDescriptor(), besideTheOneof(PeerOperation.getDescriptor()), "id timeout_micros loop");
        assertHasOnly(PeerAnswer.getDescriptor(), besideTheOneof(PeerAnswer.getDescriptor()), "id");
    }

    /** A new member of the oneof needs a case in {@link PeerCodec}, which the compiler demands. */
    private static List<FieldDescriptor> besideTheOneof(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.getRealContainingOneof() == null)
                .toList();
    }
}
