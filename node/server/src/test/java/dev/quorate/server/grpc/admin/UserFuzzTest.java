package dev.quorate.server.grpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.Fuzzing;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.calls.TestCalls;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Users arrive from operators and from backups. */
class UserFuzzTest {
    @Test
    void whatIsAcceptedCanBeListedAndPutBack() throws Exception {
        User.Builder user = User.newBuilder().setName("shop");
        user.addRightsBuilder()
                .setBucket("carts")
                .setPrefix(ByteString.copyFromUtf8("eu-"))
                .setWrite(true);
        user.addRightsBuilder().setBucket("*");
        user.addTokensBuilder().setSha256(ByteString.copyFrom(new byte[32]));
        user.addTokensBuilder()
                .setNumber(7)
                .setSha256(ByteString.copyFromUtf8("x".repeat(32)))
                .setCreateTime(ProtoValues.timestamp(1_800_000_000_000L));

        Fuzzing.of(
                        bytes -> {
                            User message = User.parseFrom(bytes);
                            assertThat(TestCalls.auditedFields(message)).hasSameSizeAs(message.getAllFields());
                            var decoded = UserCodec.user(message, 1);
                            assertThat(UserCodec.user(UserCodec.message(decoded), 2))
                                    .isEqualTo(decoded);
                        },
                        InvalidProtocolBufferException.class,
                        IllegalArgumentException.class)
                .from(List.of(user.build().toByteArray()));
    }
}
