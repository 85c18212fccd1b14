package dev.quorate.server.grpc.kv;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.server.grpc.wire.Encodings.assertHasOnly;
import static dev.quorate.server.grpc.wire.Encodings.decode;
import static dev.quorate.server.grpc.wire.Encodings.outcome;
import static dev.quorate.server.grpc.wire.Encodings.specified;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Tombstones;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.wire.Encodings;
import dev.quorate.server.grpc.wire.WireMessage;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages of the client API that have their own code have the bytes and the meaning that the generated classes give them. */
class KvWireLawTest {
    private static final String NO_KIND = "of no kind";

    /** Their generated classes read them. */
    private static final Set<String> GENERATED = Set.of("transact_write", "transact_get", "query", "query_index");

    private static byte[] anyEncoding(long seed, Descriptor type) {
        return new Encodings(new Random(seed), field -> null, GENERATED).any(type);
    }

    private static Object decoded(@Nullable PipelinedRequest request) {
        if (request == null) {
            return NO_KIND;
        } else if (request instanceof TransactionRequest transaction) {
            return transaction.decoded("ann", false);
        } else if (request instanceof ShortQuery.OfIndex query) {
            return query.decoded();
        } else if (request instanceof ShortQuery.OfPartition query) {
            return query.decoded();
        }
        return request instanceof GetFields get ? get.decoded() : ((WriteFields) request).decoded();
    }

    private static Object converted(@Nullable Object request) {
        if (request instanceof GetRequest get) {
            return GeneratedKvCodec.get(get);
        } else if (request instanceof PutRequest put) {
            return GeneratedKvCodec.put(put);
        } else if (request instanceof DeleteRequest delete) {
            return GeneratedKvCodec.delete(delete);
        } else if (request instanceof IncrementRequest increment) {
            return GeneratedKvCodec.increment(increment);
        } else if (request instanceof TransactWriteRequest write) {
            return TransactionCodec.write(write, "ann", false);
        } else if (request instanceof TransactGetRequest read) {
            return TransactionCodec.get(read);
        } else if (request instanceof QueryRequest query) {
            return ShortQuery.OfPartition.decoded(query);
        } else if (request instanceof QueryIndexRequest query) {
            return ShortQuery.OfIndex.decoded(query);
        }
        return request instanceof UpdateSetRequest update ? GeneratedKvCodec.updateSet(update) : NO_KIND;
    }

    private static Object convertedMember(Message message) {
        FieldDescriptor member = message.getOneofFieldDescriptor(
                message.getDescriptorForType().getRealOneofs().get(0));
        return converted(member == null ? null : message.getField(member));
    }

    @Test
    void anyBytesAreTheRequestThatTheGeneratedClassFinds() {
        Map<KeyCall, Message> types = Map.of(
                KeyCall.GET, GetRequest.getDefaultInstance(),
                KeyCall.PUT, PutRequest.getDefaultInstance(),
                KeyCall.DELETE, DeleteRequest.getDefaultInstance(),
                KeyCall.INCREMENT, IncrementRequest.getDefaultInstance(),
                KeyCall.UPDATE_SET, UpdateSetRequest.getDefaultInstance());
        forEachSeed(
                1500,
                seed -> types.forEach((kind, type) -> {
                    byte[] bytes = anyEncoding(seed, type.getDescriptorForType());

                    assertThat(outcome(() -> decoded(decode(bytes, KeyRequest.decoder(kind)))))
                            .isEqualTo(outcome(() -> converted(specified(type, bytes))));
                }));
    }

    @Test
    void anyBytesAreTheOperationsThatTheGeneratedClassesFind() {
        forEachSeed(2000, seed -> {
            byte[] bytes = anyEncoding(seed, PipelineRequest.getDescriptor());

            assertThat(outcome(() -> all(decode(bytes, OperationBatch::read).operations())
                            .map(each -> Arrays.asList(each.id(), each.timeout(), decoded(each.request())))
                            .toList()))
                    .isEqualTo(outcome(
                            () -> specified(PipelineRequest.getDefaultInstance(), bytes).getOperationsList().stream()
                                    .map(each -> Arrays.asList(each.getId(), timeout(each), convertedMember(each)))
                                    .toList()));
        });
    }

    @Test
    void aTransactionIsMergedIntoOneOfItsKindAndReplacesAnyOtherRequest() throws Exception {
        Operation.Builder write = Operation.newBuilder();
        write.getTransactWriteBuilder().addActionsBuilder().setDelete(true);
        Operation.Builder read = Operation.newBuilder();
        read.getTransactGetBuilder().addItemsBuilder().setBucket("b");
        Operation.Builder get = Operation.newBuilder().setGet(GetRequest.getDefaultInstance());

        for (Operation.Builder first : List.of(write, read, get)) {
            for (Operation.Builder second : List.of(write, read, get)) {
                ByteString both =
                        first.build().toByteString().concat(second.build().toByteString());
                byte[] message = ByteString.copyFrom(new byte[] {10, (byte) both.size()})
                        .concat(both)
                        .toByteArray();

                assertThat(decoded(decode(message, OperationBatch::read)
                                .operations()
                                .get(0)
                                .request()))
                        .isEqualTo(convertedMember(
                                PipelineRequest.parseFrom(message).getOperations(0)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {128, ClientTransaction.MAX_ACTIONS})
    void theLargestAtomicReadFitsIntoAMessageOfAPipeline(int keys) {
        long millis = 4_000_000_000_999L;
        int valueBytes = ClientTransaction.maxAnswerBytes(keys) / keys - 200;
        Sibling value = new Sibling(
                new Dot(new Actor(9_999, 9_999, -1), 1L << 61),
                HybridClock.ofMillis(millis),
                Sibling.Content.VALUE,
                Bytes.owning(new byte[valueBytes]),
                1 << 28,
                false,
                0,
                0);
        List<NodeId> majority = Collections.nCopies(9, new NodeId(9_999));
        Report report = new Report(new NodeId(9_999), majority, 9, 9, List.of());
        ClientAnswer read = new ClientAnswer(
                List.of(value), Bytes.owning(new byte[200]), report, false, millis, millis, millis, millis);
        var answer = new ClientTransaction.TransactionAnswer(List.of(), Collections.nCopies(keys, read));
        OutcomeBatch batch = new OutcomeBatch();
        batch.epoch = batch.timeMillis = batch.leadMillis = millis;
        batch.outcomes.add(
                WireOutcome.answered(-1, Outcome.TRANSACT_GET_FIELD_NUMBER, TransactionCodec::values, answer));

        assertThat(batch.size()).isBetween(ClientTransaction.maxAnswerBytes(keys), KvGrpcService.MESSAGE_BYTES);
    }

    private static @Nullable Duration timeout(Operation operation) {
        long seconds = Math.max(-1, Math.min(31_536_000L, operation.getTimeout().getSeconds()));
        int nanos = Math.max(0, Math.min(999_999_999, operation.getTimeout().getNanos()));
        return operation.hasTimeout() ? Duration.ofSeconds(seconds, nanos) : null;
    }

    @Test
    void anyBytesAreTheCallOfManyThatTheGeneratedClassesFind() {
        forEachSeed(1000, seed -> {
            byte[] gets = anyEncoding(seed, MultiGetRequest.getDescriptor());
            byte[] writes = anyEncoding(seed, MultiWriteRequest.getDescriptor());

            assertThat(outcome(() -> {
                        MultiGetFields request = decode(gets, MultiGetFields::read);
                        return all(request.keys())
                                .map(request.shared()::decodedFor)
                                .toList();
                    }))
                    .isEqualTo(outcome(() -> {
                        MultiGetRequest request = specified(MultiGetRequest.getDefaultInstance(), gets);
                        return request.getKeysList().stream()
                                .map(key -> GeneratedKvCodec.get(request.getBucket(), key, request.getOptions()))
                                .toList();
                    }));
            assertThat(outcome(() -> all(decode(writes, MultiWriteFields::read).writes())
                            .map(write -> decoded(write.orElse(null)))
                            .toList()))
                    .isEqualTo(outcome(
                            () -> specified(MultiWriteRequest.getDefaultInstance(), writes).getWritesList().stream()
                                    .map(KvWireLawTest::convertedMember)
                                    .toList()));
        });
    }

    private static <T> Stream<T> all(CountedList<T> list) {
        return IntStream.range(0, list.count()).mapToObj(list::get);
    }

    @Test
    void sizesAreThoseOnTheWireAndOperationsBeyondTheLimitAreOnlyCounted() {
        PutRequest put = PutRequest.newBuilder()
                .setValue(ByteString.copyFrom(new byte[300]))
                .build();
        Operation operation = Operation.newBuilder().setId(7).setPut(put).build();
        int limit = PipelineStream.MAX_OPERATIONS_PER_MESSAGE;
        PipelineRequest request = PipelineRequest.newBuilder()
                .addAllOperations(Collections.nCopies(limit + 5, operation))
                .build();

        OperationBatch batch = Encodings.received(request, OperationBatch::read);

        assertThat(batch.size()).isEqualTo(request.getSerializedSize());
        assertThat(batch.operations().count()).isEqualTo(limit + 5);
        assertThat(batch.operations().get(limit - 1).size()).isEqualTo(operation.getSerializedSize());
        assertThatThrownBy(() -> batch.operations().get(limit)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(Encodings.received(put, KeyRequest.decoder(KeyCall.PUT)).size())
                .isEqualTo(put.getSerializedSize());
    }

    @Test
    void outcomesHaveTheBytesOfTheGeneratedClasses() {
        forEachSeed(1000, seed -> {
            Random random = new Random(seed);
            ClientAnswer answer = anyAnswer(random);
            long id = anyNumber(random);
            int index = random.nextInt(3) * 200;
            Status error = Status.newBuilder().setCode(random.nextInt(3)).build();
            OutcomeBatch batch = new OutcomeBatch();
            for (KeyCall kind : KeyCall.values()) {
                batch.outcomes.add(WireOutcome.answered(id, kind.pipelineField, kind.answer, answer));
            }
            batch.outcomes.add(WireOutcome.failed(id, Outcome.ERROR_FIELD_NUMBER, error));
            batch.load = random.nextInt(3);
            batch.epoch = anyNumber(random);
            batch.pong = random.nextBoolean();
            batch.backlog = random.nextBoolean();
            batch.timeMillis = anyNumber(random);
            batch.leadMillis = anyNumber(random);
            PipelineResponse.Builder expected = PipelineResponse.newBuilder()
                    .addOutcomes(Outcome.newBuilder().setId(id).setGet(GeneratedKvCodec.getResponse(answer)))
                    .addOutcomes(Outcome.newBuilder().setId(id).setPut(GeneratedKvCodec.putResponse(answer)))
                    .addOutcomes(Outcome.newBuilder().setId(id).setDelete(GeneratedKvCodec.deleteResponse(answer)))
                    .addOutcomes(
                            Outcome.newBuilder().setId(id).setIncrement(GeneratedKvCodec.incrementResponse(answer)))
                    .addOutcomes(
                            Outcome.newBuilder().setId(id).setUpdateSet(GeneratedKvCodec.updateSetResponse(answer)))
                    .addOutcomes(Outcome.newBuilder().setId(id).setError(error))
                    .setLoad(batch.load)
                    .setEpoch(batch.epoch)
                    .setPong(batch.pong)
                    .setTimeMillis(batch.timeMillis)
                    .setLeadMillis(batch.leadMillis);
            if (batch.pong) {
                expected.setBacklog(batch.backlog);
            }
            if (random.nextBoolean()) {
                batch.share = random.nextInt(3);
                batch.greeting = PipelineResponse.Greeting.newBuilder()
                        .setLoops(random.nextInt(2))
                        .build();
                expected.setShare(batch.share).setGreeting(batch.greeting);
            }
            Function<KeyCall, WireMessage> ofMany =
                    kind -> WireOutcome.answered(index, kind.multiField, kind.answer, answer);
            MultiWriteResponse.Builder write = MultiWriteResponse.newBuilder().setIndex(index);

            assertSame(batch, expected.build());
            assertSame(
                    ofMany.apply(KeyCall.GET),
                    MultiGetResponse.newBuilder()
                            .setIndex(index)
                            .setResponse(GeneratedKvCodec.getResponse(answer))
                            .build());
            assertSame(
                    ofMany.apply(KeyCall.PUT),
                    write.setPut(GeneratedKvCodec.putResponse(answer)).build());
            assertSame(
                    ofMany.apply(KeyCall.DELETE),
                    write.setDelete(GeneratedKvCodec.deleteResponse(answer)).build());
            assertSame(
                    ofMany.apply(KeyCall.INCREMENT),
                    write.setIncrement(GeneratedKvCodec.incrementResponse(answer))
                            .build());
            assertSame(
                    ofMany.apply(KeyCall.UPDATE_SET),
                    write.setUpdateSet(GeneratedKvCodec.updateSetResponse(answer))
                            .build());
        });
    }

    @Test
    void pagesHaveTheBytesOfTheGeneratedClasses() {
        forEachSeed(500, seed -> {
            Random random = new Random(seed);
            List<ClientScan.ScannedKey> keys = some(
                    random,
                    () -> new ClientScan.ScannedKey(
                            List.of("", "b", "größe").get(random.nextInt(3)),
                            anyBytes(random),
                            some(random, () -> anySibling(random)),
                            anyBytes(random),
                            random.nextBoolean(),
                            anyNumber(random),
                            anyTombstones(random)));
            var scan = new ClientScan.ScanAnswer(keys, anyBytes(random));
            var query = new ClientQuery.QueryAnswer(keys, anyBytes(random), random.nextInt(3));
            var ofIndex = new ClientIndexQuery.IndexAnswer(keys, anyBytes(random), random.nextInt(3));
            var changes = new ClientChanges.ChangesAnswer(
                    keys,
                    anyBytes(random),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    some(random, () -> anyNode(random)));

            assertSame(WireMessage.of(scan, AnswerLayouts::scan), GeneratedKvCodec.scanResponse(scan));
            assertSame(WireMessage.of(query, AnswerLayouts::query), GeneratedKvCodec.queryResponse(query));
            assertSame(
                    WireMessage.of(ofIndex, AnswerLayouts::queryIndex), GeneratedKvCodec.queryIndexResponse(ofIndex));
            assertSame(WireMessage.of(changes, AnswerLayouts::changes), GeneratedKvCodec.changesResponse(changes));
        });
    }

    @Test
    void aStoredFormIsRefusedBeforeItsOutcomeWaits() {
        Sibling stored = new Sibling(new Dot(new Actor(1, 1, 1), 1), 0, Sibling.Content.COMPRESSED, Bytes.utf8("z"));
        ClientAnswer answer = new ClientAnswer(
                List.of(stored), Bytes.EMPTY, anyAnswer(new Random(1)).report());

        assertThatThrownBy(() -> WireOutcome.answered(1, KeyCall.GET.pipelineField, KeyCall.GET.answer, answer))
                .hasMessageContaining("is still in its stored form");
    }

    private static void assertSame(WireMessage own, MessageLite generated) {
        assertThat(own.toByteArray()).isEqualTo(generated.toByteArray());
    }

    private static ClientAnswer anyAnswer(Random random) {
        List<NodeId> acknowledged = some(random, () -> anyNode(random));
        Report report = new Report(
                anyNode(random),
                acknowledged,
                random.nextInt(4),
                random.nextInt(acknowledged.size() + 1),
                some(random, () -> anyNode(random)),
                Contest.values()[random.nextInt(Contest.values().length)],
                Overwrite.values()[random.nextInt(Overwrite.values().length)]);
        return new ClientAnswer(
                some(random, () -> anySibling(random)),
                anyBytes(random),
                report,
                random.nextBoolean(),
                anyNumber(random),
                anyNumber(random),
                anyNumber(random),
                anyNumber(random),
                random.nextBoolean() ? null : new Absence(anyNumber(random), anyNumber(random)),
                anyTombstones(random));
    }

    private static Tombstones anyTombstones(Random random) {
        return new Tombstones(anyNumber(random));
    }

    private static Sibling anySibling(Random random) {
        Dot dot = new Dot(
                new Actor(random.nextInt(3), 1 + random.nextInt(3), random.nextLong()),
                1 + (random.nextLong() >>> (2 + random.nextInt(62))));
        long time = HybridClock.ofMillis(random.nextInt(4) == 0 ? 0 : 1_700_000_000_000L + 250L * random.nextInt(99));
        if (random.nextInt(4) == 0) {
            return new Sibling(dot, time, Sibling.Content.TOMBSTONE, Bytes.EMPTY);
        }
        int expirySeconds = random.nextBoolean() ? Sibling.NO_EXPIRY : 1 + random.nextInt(1 << 28);
        return new Sibling(dot, time, Sibling.Content.VALUE, anyBytes(random), expirySeconds, false, 0, 0);
    }

    private static <T> List<T> some(Random random, Supplier<T> one) {
        return Stream.generate(one).limit(random.nextInt(4)).toList();
    }

    private static NodeId anyNode(Random random) {
        return new NodeId(1 + random.nextInt(120));
    }

    private static long anyNumber(Random random) {
        return random.nextInt(3) == 0 ? 0 : random.nextLong() >> random.nextInt(64);
    }

    private static Bytes anyBytes(Random random) {
        byte[] bytes = new byte[random.nextInt(3) * random.nextInt(100)];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    @Test
    void theOwnCodeKnowsEveryField() {
        assertHasOnly(GetRequest.getDescriptor(), "bucket key options touch");
        assertHasOnly(PutRequest.getDescriptor(), "bucket key value context options");
        assertHasOnly(DeleteRequest.getDescriptor(), "bucket key context options tombstone_value");
        assertHasOnly(IncrementRequest.getDescriptor(), "bucket key amount options ensure_expiry");
        assertHasOnly(UpdateSetRequest.getDescriptor(), "bucket key add remove options add_expire_times");
        assertHasOnly(ReadOptions.getDescriptor(), "consistency r pr mode blocking_repair");
        assertHasOnly(
                WriteOptions.getDescriptor(),
                "consistency w pw return_siblings if_absent request_id attempt mode expire_after if_current carried"
                        + " kept_expiry expire_time window call_age_millis backfill if_absent_since allow_oversize");
        assertHasOnly(KeptExpiry.getDescriptor(), "expire_time");
        assertHasOnly(dev.quorate.proto.kv.v1.AttemptWindow.getDescriptor(), "after_millis until_millis");
        assertHasOnly(MultiGetRequest.getDescriptor(), "bucket keys options");
        assertHasOnly(MultiWriteRequest.getDescriptor(), "writes");
        assertHasOnly(MultiWriteRequest.Write.getDescriptor(), "put delete increment update_set");
        assertHasOnly(PipelineRequest.getDescriptor(), "operations");
        assertHasOnly(
                Operation.getDescriptor(),
                "id timeout get put delete increment update_set transact_write transact_get query query_index");

        assertHasOnly(
                GetResponse.getDescriptor(), "siblings context report weak_not_found partial time absence tombstones");
        assertHasOnly(dev.quorate.proto.kv.v1.Absence.getDescriptor(), "version floor");
        assertHasOnly(dev.quorate.proto.kv.v1.Tombstones.getDescriptor(), "latest_time");
        assertHasOnly(PutResponse.getDescriptor(), "context siblings report version");
        assertHasOnly(DeleteResponse.getDescriptor(), "context siblings report");
        assertHasOnly(IncrementResponse.getDescriptor(), "value version report expire_time time");
        assertHasOnly(UpdateSetResponse.getDescriptor(), "report");
        assertHasOnly(
                dev.quorate.proto.kv.v1.Sibling.getDescriptor(), "value version_id update_time expire_time version");
        assertHasOnly(
                dev.quorate.proto.kv.v1.Report.getDescriptor(),
                "coordinator acknowledgements primaries required nodes fallbacks hinted strict alone contested"
                        + " overwrote rewritten");
        assertHasOnly(ScanResponse.getDescriptor(), "entries next_page_token");
        assertHasOnly(ScanResponse.Entry.getDescriptor(), "bucket key siblings context partial tombstones");
        assertHasOnly(QueryResponse.getDescriptor(), "entries resume_after count");
        assertHasOnly(QueryIndexResponse.getDescriptor(), "entries next_page_token count");
        assertHasOnly(ChangesResponse.getDescriptor(), "entries cursor complete missing_nodes caught_up");
        assertHasOnly(MultiGetResponse.getDescriptor(), "index response error");
        assertHasOnly(MultiWriteResponse.getDescriptor(), "index put delete error increment update_set");
        assertHasOnly(
                PipelineResponse.getDescriptor(),
                "greeting outcomes load epoch share pong time_millis lead_millis backlog");
        assertHasOnly(
                Outcome.getDescriptor(),
                "id get put delete error increment update_set transact_write transact_get query query_index");
    }
}
