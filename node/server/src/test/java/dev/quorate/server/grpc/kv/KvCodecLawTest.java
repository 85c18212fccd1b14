package dev.quorate.server.grpc.kv;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.wire.Encodings;
import dev.quorate.server.grpc.wire.WireMessage;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KvCodecLawTest {
    @Test
    void aCarriedContextDoesNotLetGrpcRepeatADelete() {
        for (boolean carried : List.of(false, true)) {
            DeleteRequest delete = DeleteRequest.newBuilder()
                    .setContext(ByteString.copyFromUtf8("token"))
                    .setOptions(WriteOptions.newBuilder().setCarried(carried))
                    .build();

            Result<ClientWrite> repeated = decoded(delete).match(KvCodec::repeated, Result::<ClientWrite>failed);

            assertThat(repeated).isInstanceOf(carried ? Result.Failed.class : Result.Answered.class);
        }
    }

    @Test
    void everyFieldOfAGetArrives() {
        forEachSeed(500, seed -> {
            Random random = new Random(seed);
            ClientGet expected = new ClientGet(
                    "b" + random.nextInt(9),
                    anyBytes(random),
                    anyLevel(random),
                    anyCount(random),
                    anyCount(random),
                    anyMode(random));
            ReadOptions.Builder options = ReadOptions.newBuilder()
                    .setConsistencyValue(expected.consistency().ordinal())
                    .setModeValue(number(expected.mode()));
            expected.r().ifPresent(options::setR);
            expected.pr().ifPresent(options::setPr);

            GetRequest request = GetRequest.newBuilder()
                    .setBucket(expected.bucket())
                    .setKey(ProtoValues.wrap(expected.key()))
                    .setOptions(options)
                    .build();

            assertThat(decoded(request)).isEqualTo(Result.of(expected));
        });
    }

    @Test
    void everyFieldOfAWriteArrives() {
        forEachSeed(500, seed -> {
            Random random = new Random(seed);
            boolean delete = random.nextBoolean();
            ClientWrite expected = new ClientWrite(
                            "b" + random.nextInt(9),
                            anyBytes(random),
                            delete ? null : anyBytes(random),
                            anyBytes(random),
                            anyLevel(random),
                            anyCount(random),
                            anyCount(random),
                            random.nextBoolean(),
                            random.nextBoolean(),
                            anyBytes(random),
                            random.nextInt(4),
                            anyMode(random))
                    .withCallAge(random.nextInt(3))
                    .withAbsentSince(random.nextBoolean() ? 0 : random.nextLong());
            if (random.nextBoolean()) {
                expected = expected.asBackfill();
            }
            if (random.nextBoolean()) {
                expected = expected.allowingOversize();
            }
            WriteOptions.Builder options = WriteOptions.newBuilder()
                    .setConsistencyValue(expected.consistency().ordinal())
                    .setReturnSiblings(expected.returnSiblings())
                    .setIfAbsent(expected.ifAbsent())
                    .setRequestId(ProtoValues.wrap(expected.requestId()))
                    .setAttempt(expected.attempt())
                    .setCallAgeMillis(expected.callAgeMillis())
                    .setBackfill(expected.backfill())
                    .setIfAbsentSince(expected.absentSince())
                    .setAllowOversize(expected.allowsOversize())
                    .setModeValue(number(expected.mode()));
            expected.w().ifPresent(options::setW);
            expected.pw().ifPresent(options::setPw);

            Result<ClientWrite> decoded;
            if (delete) {
                decoded = decoded(DeleteRequest.newBuilder()
                        .setBucket(expected.bucket())
                        .setKey(ProtoValues.wrap(expected.key()))
                        .setContext(ProtoValues.wrap(expected.contextToken()))
                        .setOptions(options)
                        .build());
            } else {
                decoded = decoded(PutRequest.newBuilder()
                        .setBucket(expected.bucket())
                        .setKey(ProtoValues.wrap(expected.key()))
                        .setValue(ProtoValues.wrap(expected.value()))
                        .setContext(ProtoValues.wrap(expected.contextToken()))
                        .setOptions(options)
                        .build());
            }

            assertThat(decoded).isEqualTo(Result.of(expected));
        });
    }

    @Test
    void aTimeOfExpiryIsRoundedUpToAMillisecondAndCannotOverflow() {
        Timestamp time =
                Timestamp.newBuilder().setSeconds(7).setNanos(1_000_001).build();
        Timestamp far = Timestamp.newBuilder().setSeconds(Long.MAX_VALUE).build();
        KeptExpiry kept = KeptExpiry.newBuilder().setExpireTime(time).build();

        assertThat(fixedExpiry(WriteOptions.newBuilder().setExpireTime(time))).isEqualTo(new FixedExpiry(7002, false));
        assertThat(fixedExpiry(WriteOptions.newBuilder().setKeptExpiry(kept))).isEqualTo(new FixedExpiry(7002, true));
        assertThat(fixedExpiry(WriteOptions.newBuilder().setExpireTime(far)))
                .isEqualTo(new FixedExpiry(253_402_300_799_000L, false));
        assertThat(fixedExpiry(WriteOptions.newBuilder().setExpireTime(time).setKeptExpiry(kept)))
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
    }

    private static Object fixedExpiry(WriteOptions.Builder options) {
        return decoded(PutRequest.newBuilder().setOptions(options).build())
                .<Object>match(ClientWrite::fixedExpiry, Failure::kind);
    }

    @Test
    void anEmptyBucketMeansTheDefaultOne() {
        Result<ClientGet> get = decoded(GetRequest.getDefaultInstance());

        assertThat(get.match(ClientGet::bucket, Failure::toString)).isEqualTo("default");
    }

    @Test
    void aCountBeyondTheSignedRangeStaysTooLarge() {
        GetRequest request = GetRequest.newBuilder()
                .setOptions(ReadOptions.newBuilder().setR(-1))
                .build();

        assertThat(decoded(request).match(ClientGet::r, failure -> OptionalInt.empty()))
                .hasValue(Integer.MAX_VALUE);
    }

    @Test
    void anUnknownLevelIsAnInvalidRequest() {
        PutRequest request = PutRequest.newBuilder()
                .setOptions(WriteOptions.newBuilder().setConsistencyValue(77))
                .build();

        assertThat(decoded(request).match(write -> null, Failure::kind)).isEqualTo(Failure.Kind.REQUEST_INVALID);
    }

    @Test
    void anUnknownModeIsAnInvalidRequest() {
        GetRequest request = GetRequest.newBuilder()
                .setOptions(ReadOptions.newBuilder().setModeValue(77))
                .build();

        assertThat(decoded(request).match(get -> null, Failure::kind)).isEqualTo(Failure.Kind.REQUEST_INVALID);
    }

    @Test
    void levelsAreNumberedAlikeOnBothSides() {
        for (dev.quorate.core.operation.Consistency level : dev.quorate.core.operation.Consistency.values()) {
            String name = level == dev.quorate.core.operation.Consistency.DEFAULT ? "UNSPECIFIED" : level.name();
            assertThat(Consistency.forNumber(level.ordinal())).hasToString("CONSISTENCY_" + name);
        }
    }

    @Test
    void anAnswerKeepsSiblingsContextAndReport() {
        Dot dot = new Dot(new Actor(1, 2, 0x10000004fL), 17);
        long time = HybridClock.ofMillis(1_700_000_000_123L) + 9;
        ClientAnswer answer = new ClientAnswer(
                List.of(new Sibling(dot, time, Sibling.Content.VALUE, Bytes.utf8("v"))),
                Bytes.utf8("token"),
                new Report(new NodeId(2), List.of(new NodeId(2), new NodeId(3)), 2, 1, List.of(new NodeId(4))));

        GetResponse response = Encodings.parsed(WireMessage.of(answer, AnswerLayouts::get), GetResponse.parser());

        assertThat(response.getContext()).isEqualTo(ByteString.copyFromUtf8("token"));
        assertThat(response.getSiblings(0).getValue()).isEqualTo(ByteString.copyFromUtf8("v"));
        assertThat(Dot.parse(response.getSiblings(0).getVersionId())).isEqualTo(dot);
        assertThat(response.getSiblings(0).getUpdateTime().getSeconds()).isEqualTo(1_700_000_000L);
        assertThat(response.getSiblings(0).getUpdateTime().getNanos()).isEqualTo(123_000_000);
        assertThat(response.getReport().getCoordinator()).isEqualTo("n2");
        assertThat(response.getReport().getNodesList()).containsExactly("n2", "n3");
        assertThat(response.getReport().getAcknowledgements()).isEqualTo(2);
        assertThat(response.getReport().getPrimaries()).isEqualTo(1);
        assertThat(response.getReport().getFallbacks()).isEqualTo(1);
        assertThat(response.getReport().getHintedList()).containsExactly("n4");
        assertThat(response.getReport().getStrict()).isFalse();
        assertThat(response.getWeakNotFound()).isFalse();
        assertThat(Encodings.parsed(WireMessage.of(answer, AnswerLayouts::put), PutResponse.parser())
                        .getSiblingsList())
                .isEqualTo(response.getSiblingsList());
        assertThat(Encodings.parsed(WireMessage.of(answer, AnswerLayouts::delete), DeleteResponse.parser())
                        .getReport())
                .isEqualTo(response.getReport());
    }

    @Test
    void aDeletionHasNoValue() {
        Dot dot = new Dot(new Actor(1, 1, 1), 1);
        Sibling tombstone = new Sibling(dot, 0, Sibling.Content.TOMBSTONE, Bytes.EMPTY);
        Sibling empty = new Sibling(dot, 0, Sibling.Content.VALUE, Bytes.EMPTY);

        assertThat(KvCodec.sibling(tombstone).hasValue()).isFalse();
        assertThat(KvCodec.sibling(empty).hasValue()).isTrue();
    }

    private static Result<ClientGet> decoded(GetRequest request) {
        return ((GetFields) Encodings.received(request, KeyRequest.decoder(KeyCall.GET))).decoded();
    }

    private static Result<ClientWrite> decoded(PutRequest request) {
        return ((WriteFields) Encodings.received(request, KeyRequest.decoder(KeyCall.PUT))).decoded();
    }

    private static Result<ClientWrite> decoded(DeleteRequest request) {
        return ((WriteFields) Encodings.received(request, KeyRequest.decoder(KeyCall.DELETE))).decoded();
    }

    private static Bytes anyBytes(Random random) {
        byte[] bytes = new byte[random.nextInt(30)];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private static dev.quorate.core.operation.Consistency anyLevel(Random random) {
        dev.quorate.core.operation.Consistency[] levels = dev.quorate.core.operation.Consistency.values();
        return levels[random.nextInt(levels.length)];
    }

    private static @Nullable Mode anyMode(Random random) {
        return random.nextInt(3) == 0 ? null : random.nextBoolean() ? Mode.STRICT : Mode.SLOPPY;
    }

    private static int number(@Nullable Mode mode) {
        return mode == null ? 0 : 1 + mode.ordinal();
    }

    private static OptionalInt anyCount(Random random) {
        return random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(random.nextInt(6));
    }
}
