package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.Topology;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingBucketsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3 | add it: kvctl bucket create sessions",
                "2 | run 'kvctl cluster upgrade', then: kvctl bucket create sessions"
            })
    void aMissingBucketNamesTheCommandThatAddsIt(int level, String nextStep, @TempDir Path root) {
        Topology topology = Topology.newBuilder()
                .setLevel(level)
                .addBuckets(Topology.Bucket.newBuilder().setName("carts"))
                .build();
        assertThatThrownBy(() -> RingBuckets.require(topology, List.of("carts", "sessions"), new ClusterFolder(root)))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.nextStep()).isEqualTo(nextStep));
    }
}
