package dev.quorate.cli.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.Bucket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the quorums of one bucket cost the whole cluster. */
class BucketWarningsTest {
    @ParameterizedTest
    @CsvSource({"3, 2, 2, false, false", "3, 1, 3, true, false", "3, 3, 1, true, true", "1, 1, 1, false, false"})
    void aQuorumOfOneIsNamedWithItsPrice(int replicas, int r, int w, boolean replacements, boolean snapshots) {
        Bucket.Builder bucket = Bucket.newBuilder().setName("cache");
        bucket.getSettingsBuilder().setR(r).setW(w);
        String warning = BucketWarnings.ofQuorums(bucket.build(), replicas).orElse("");
        assertThat(warning.contains("replaces no dead node")).isEqualTo(replacements);
        assertThat(warning.contains("no snapshot")).isEqualTo(snapshots);
    }
}
