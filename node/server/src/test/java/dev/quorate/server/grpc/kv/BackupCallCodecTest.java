package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCallCodecTest {
    @ParameterizedTest
    @CsvSource({
        "1, 8, 0, valid",
        "1, 0, 1000000, valid",
        "0, 1, 0, pause_id",
        "1, 8, 1000000, duration",
        "1, 0, 0, duration",
        "1, -1, 0, duration",
        "1, 9223372036854775807, 0, duration"
    })
    void aPauseHasAnIdAndAtMostEightSeconds(long id, long seconds, int nanos, String field) {
        var request = PauseTransactionsRequest.newBuilder().setPauseId(id);
        request.getDurationBuilder().setSeconds(seconds).setNanos(nanos);
        assertThat(refusedField(BackupCallCodec.pause(request.build()))).isEqualTo(field);
    }

    @Test
    void earlierCountsAreFewAndUndamaged() {
        var damaged = PauseTransactionsRequest.newBuilder().addSince(ByteString.copyFromUtf8("no counts"));
        var many = PauseTransactionsRequest.newBuilder().addAllSince(Collections.nCopies(3, ByteString.EMPTY));
        assertThat(refusedField(BackupCallCodec.pause(damaged.build()))).isEqualTo("since");
        assertThat(refusedField(BackupCallCodec.pause(many.build()))).isEqualTo("since");
    }

    @Test
    void unreadNodesAreIds() {
        var request = PauseTransactionsRequest.newBuilder().addUnreadNodes("n2");
        assertThat(refusedField(BackupCallCodec.pause(request.build()))).isEqualTo("valid");
        assertThat(refusedField(
                        BackupCallCodec.pause(request.addUnreadNodes("2").build())))
                .isEqualTo("unread_nodes");
    }

    @Test
    void aHoldNamesItsBackup() {
        assertThat(refusedField(BackupCallCodec.hold(HoldChangesRequest.getDefaultInstance())))
                .isEqualTo("backup_id");
    }

    private static String refusedField(Result<?> decoded) {
        return decoded.match(request -> "valid", failure -> failure.details().get("field"));
    }
}
