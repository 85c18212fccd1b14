package dev.quorate.benchmarks.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.GatewayResult.Case;
import dev.quorate.benchmarks.load.ClosedLoop;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import redis.clients.jedis.Jedis;

/** Measures the gateway for Redis clients beside the Java SDK on one linearizable bucket. The cases take turns, so that all meet the same machine. */
final class GatewayTrial implements AutoCloseable {
    private static final String BUCKET = "web";
    private static final int GATEWAYS = 4;
    private static final byte[] BUSY_KEY = "busy".getBytes(UTF_8);

    /** A fixed window, as the common limiters keep it. */
    private static final String LIMITER = """
            local hits = redis.call('INCR', KEYS[1])
            if hits == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
            return {hits, redis.call('PTTL', KEYS[1])}
            """;

    /** @param inFlight also the number of connections to the gateways */
    record Size(long keys, int valueBytes, int inFlight, Duration timeout) {}

    private record Side(Case measured, Target target, Mix mix) {}

    private final RunningCluster cluster;
    private final Size size;
    private final Consumer<String> progress;
    private final Gateways gateways;
    private final List<Side> sides = new ArrayList<>();
    private final List<Target> targets = new ArrayList<>();

    GatewayTrial(RunningCluster cluster, Path kvctl, Size size, Consumer<String> progress) {
        this.cluster = cluster;
        this.size = size;
        this.progress = progress;
        this.gateways =
                new Gateways(kvctl, cluster, cluster.folder().token(), "redis", "--bucket=" + BUCKET, "--insecure");
    }

    /** @param warmUp is divided among the cases */
    GatewayResult run(Duration warmUp, int rounds, Duration turn) throws IOException, InterruptedException {
        cluster.administer("bucket", "create", BUCKET, "--type", "linearizable");
        progress.accept("starting " + GATEWAYS + " gateways");
        for (int i = 0; i < GATEWAYS; i++) {
            gateways.add();
        }
        addSides();
        progress.accept("warming up");
        Duration share = warmUp.dividedBy(sides.size() + 1);
        measure(writesThroughOtherGateways(), 0, share);
        for (Side side : sides) {
            measure(side, 0, share);
        }
        GatewayResult result = new GatewayResult();
        new Turns(0, rounds, progress)
                .take(
                        sides,
                        (side, round) -> measure(side, round, turn),
                        (side, taken) -> result.add(side.measured, taken));
        return result;
    }

    private void addSides() throws InterruptedException {
        byte[] value = LoadOptions.value(size.valueBytes);
        Target sdk = new PipelineTarget(
                cluster.access().sdk(),
                size.timeout,
                BUCKET,
                key -> value,
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
        targets.add(sdk);
        progress.accept("writing " + size.keys + " keys");
        Loads.fill(sdk, size.keys);

        List<InetSocketAddress> one = gateways.addresses().subList(0, 1);
        Target plain = connect(one, JedisTarget.Put.set(key -> value));
        JedisTarget.Put increment = (pipeline, key) -> pipeline.incr(BUSY_KEY);
        sides.addAll(List.of(
                new Side(Case.SDK_GET, sdk, Mix.onlyGets()),
                new Side(Case.SDK_PUT, sdk, Mix.onlyPuts()),
                new Side(Case.GET, plain, Mix.onlyGets()),
                new Side(Case.SET, plain, Mix.onlyPuts()),
                new Side(Case.LIMITER, connect(one, limiter(one.get(0))), Mix.onlyPuts()),
                new Side(Case.ONE_GATEWAY, connect(one, increment), Mix.onlyPuts()),
                new Side(Case.FOUR_GATEWAYS, connect(gateways.addresses(), increment), Mix.onlyPuts())));
    }

    /** Only for the warm-up. The one busy key takes so few steps that these gateways would still be compiling their code when they are measured. */
    private Side writesThroughOtherGateways() {
        byte[] value = LoadOptions.value(size.valueBytes);
        Target others = connect(gateways.addresses().subList(1, GATEWAYS), JedisTarget.Put.set(key -> value));
        return new Side(Case.SET, others, Mix.onlyPuts());
    }

    private JedisTarget.Put limiter(InetSocketAddress gateway) {
        try (Jedis jedis = JedisTarget.connect(gateway, size.timeout)) {
            String digest = jedis.scriptLoad(LIMITER);
            return (pipeline, key) -> pipeline.evalsha(digest, 1, "limit:" + new String(key, UTF_8), "600000");
        }
    }

    private Target connect(List<InetSocketAddress> addresses, JedisTarget.Put put) {
        Target target = JedisTarget.ofGateways(addresses, size.timeout, put, size.inFlight);
        targets.add(target);
        return target;
    }

    private Measurement measure(Side side, int round, Duration duration) throws InterruptedException {
        ClosedLoop load =
                Loads.closed(side.target, size.inFlight, side.mix, KeyDistribution.uniform.over(size.keys), round);
        return Loads.measured(load, gateways.withNodes(), duration);
    }

    @Override
    public void close() {
        targets.forEach(Target::close);
        gateways.close();
    }
}
