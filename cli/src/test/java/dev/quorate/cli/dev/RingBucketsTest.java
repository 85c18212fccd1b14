package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.Topology;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingBucketsTest {
    @Test
    void aMissingBucketNamesTheCommandThatAddsIt(@TempDir Path root) {
        Topology topology = Topology.newBuilder()
                .addBuckets(Topology.Bucket.newBuilder().setName("carts"))
                .build();
        assertThatThrownBy(() -> RingBuckets.require(topology, List.of("carts", "sessions"), new ClusterFolder(root)))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.nextStep()).isEqualTo("add it: kvctl bucket create sessions"));
    }
}
