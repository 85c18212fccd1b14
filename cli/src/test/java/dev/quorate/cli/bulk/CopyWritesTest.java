package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A value that has a minute and 250 ms left replaces one in a linearizable bucket. */
class CopyWritesTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final ByteString WORD = ByteString.copyFromUtf8("word");
    private static final Sibling ORIGINAL = living(60);

    @Test
    void aShorterLifeNamesItsTime() {
        WriteOptions options = replacing(living(3600), true);

        assertThat(options.getExpireTime()).isEqualTo(ORIGINAL.getExpireTime());
        assertThat(options.hasKeptExpiry()).isFalse();
    }

    @Test
    void belowLevelEightAShorterLifeIsSentAsWhatRemains() {
        assertThat(replacing(living(3600), false))
                .isEqualTo(WriteOptions.newBuilder()
                        .setExpireAfter(
                                com.google.protobuf.Duration.newBuilder().setSeconds(61))
                        .build());
    }

    @Test
    void aLongerLifeIsKeptToTheMillisecond() {
        assertThat(replacing(living(30), true).getKeptExpiry().getExpireTime()).isEqualTo(ORIGINAL.getExpireTime());
    }

    private static WriteOptions replacing(Sibling present, boolean namesTimes) {
        GetResponse held =
                GetResponse.newBuilder().addSiblings(present).setContext(WORD).build();
        return new CopyWrites("passes", TypeName.linearizable, CopyWrites.Expiry.REMAINING_LIFE, namesTimes)
                .of(WORD, Map.of(WORD, ORIGINAL), held, NOW)
                .get(0)
                .getPut()
                .getOptions();
    }

    private static Sibling living(int seconds) {
        return Sibling.newBuilder()
                .setValue(WORD)
                .setExpireTime(Timestamp.newBuilder()
                        .setSeconds(NOW.getEpochSecond() + seconds)
                        .setNanos(250_000_000))
                .build();
    }
}
