package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Topology;
import java.nio.file.Path;
import java.util.ArrayList;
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

    @Test
    void aLinkedClusterGetsNoEmptyTwinOfALinearizableBucket() {
        Bucket carts = Bucket.newBuilder().setName("carts").build();
        Bucket.Builder linearizable = Bucket.newBuilder().setType(BucketType.BUCKET_TYPE_LINEARIZABLE);
        Bucket.Builder local = Bucket.newBuilder().setName("cache");
        local.getSettingsBuilder().setLocal(true);
        Topology own = Topology.newBuilder()
                .addBuckets(Topology.Bucket.newBuilder().setName("leases"))
                .build();
        List<Bucket> others = List.of(
                carts,
                local.build(),
                linearizable.setName("names").build(),
                linearizable.setName("leases").build());
        List<String> said = new ArrayList<>();

        assertThat(RingBuckets.toCopy(own, others, said::add)).containsExactly(carts);
        assertThat(said).singleElement().asString().contains("kvctl bucket create names --type linearizable");
    }
}
