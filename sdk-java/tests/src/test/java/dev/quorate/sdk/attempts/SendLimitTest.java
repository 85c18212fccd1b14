package dev.quorate.sdk.attempts;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendLimitTest {
    private SendLimit limit = new SendLimit();
    private SendLimit.Stream stream = limit.newStream();

    @Test
    void agreesWithTheVectorsOfAllSdks() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../../integration-tests/sdk-conformance/limit-vectors.csv"));
        assertThat(lines).hasSizeGreaterThan(50).startsWith("event,millis,first,last,size,fits,keys");
        long roundTripNanos = 0;
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(",", -1);
            long nanos = MILLISECONDS.toNanos(Long.parseLong(fields[1]));
            if (fields[0].equals("new")) {
                limit = new SendLimit();
                stream = limit.newStream();
                roundTripNanos = nanos;
            } else {
                limit.advance(nanos, roundTripNanos);
                play(fields, line);
            }
        }
    }

    private void play(String[] fields, String line) {
        int size = fields[4].isEmpty() ? 0 : Integer.parseInt(fields[4]);
        int keys = fields[6].isEmpty() ? 1 : Integer.parseInt(fields[6]);
        switch (fields[0]) {
            case "fits" -> assertThat(limit.fits(size)).as(line).isEqualTo(fields[5].equals("1"));
            case "pinged" -> stream.pinged();
            case "released" -> stream.release();
            default -> {
                for (long number = Long.parseLong(fields[2]); number <= Long.parseLong(fields[3]); number++) {
                    if (fields[0].equals("sent")) {
                        assertThat(stream.sent(keys, size)).isEqualTo(number);
                    } else {
                        stream.answered(number, keys, size, fields[0].equals("succeeded"));
                    }
                }
            }
        }
    }

    @Test
    void theStreamsOfANodeShareTheLimitButAPongOrAnEndReleasesOnlyOnesOwnCalls() {
        SendLimit.Stream other = limit.newStream();
        stream.sent(40_000);
        other.sent(20_000);
        assertThat(limit.fits(6_000)).isFalse();

        other.pinged();
        other.release();
        assertThat(limit.fits(25_000)).isTrue();
        assertThat(limit.fits(26_000)).isFalse();

        other.sent(1);
        stream.close();
        stream.answered(1, 40_000, false);
        assertThat(limit.fits(SendLimit.MIN_BYTES - 1)).isTrue();
        assertThat(limit.fits(SendLimit.MIN_BYTES)).isFalse();
    }
}
