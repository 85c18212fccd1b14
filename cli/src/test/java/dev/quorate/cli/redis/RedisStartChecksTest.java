package dev.quorate.cli.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.redis.scripts.Interpreter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RedisStartChecksTest {
    private final Topology.Bucket.Builder bucket =
            Topology.Bucket.newBuilder().setName("web").setType(BucketType.BUCKET_TYPE_LINEARIZABLE);

    private List<String> warnings(String name, int maxRecordBytes) {
        List<String> log = new ArrayList<>();
        RedisStartChecks.cluster(
                new TimedTopology(
                        Topology.newBuilder().addBuckets(bucket).build(),
                        Limits.newBuilder().setMaxRecordBytes(maxRecordBytes).build(),
                        Duration.ZERO,
                        false),
                List.of(name),
                log::add);
        return log;
    }

    @Test
    void aSmallRecordLimitAndADefaultTtlAreWarnedOf() {
        assertThat(warnings("web", 1 << 20)).isEmpty();
        assertThat(warnings("web", 10_240)).singleElement().asString().contains("10240 bytes", "replication.maxRecord");
        bucket.setExpiresByDefault(true);
        assertThat(warnings("web", 1 << 20))
                .singleElement()
                .asString()
                .contains("ignores the default TTL of bucket web");
    }

    @Test
    void onlyALinearizableBucketWithoutASeparatorIsServed() {
        assertThatThrownBy(() -> warnings("wbe", 1 << 20)).hasMessageContaining("no bucket wbe");
        bucket.setSeparator(ByteString.copyFromUtf8("#"));
        assertThatThrownBy(() -> warnings("web", 1 << 20)).hasMessageContaining("has a separator");
        bucket.setType(BucketType.BUCKET_TYPE_LATEST);
        assertThatThrownBy(() -> warnings("web", 1 << 20)).hasMessageContaining("has the type latest");
    }

    @Test
    void aMachineOnWhichScriptsCannotRunIsWarnedOf() {
        List<String> log = new ArrayList<>();
        RedisStartChecks.scripts(Interpreter::loadLibrary, log::add);
        assertThat(log).isEmpty();

        RedisStartChecks.scripts(
                () -> {
                    throw new Refusal(Refusal.Kind.FAILED, "loading Lua", "the gateway cannot load Lua from /tmp");
                },
                log::add);
        assertThat(log)
                .singleElement()
                .asString()
                .startsWith("warning: scripts cannot run")
                .endsWith("Lua from /tmp");
    }
}
