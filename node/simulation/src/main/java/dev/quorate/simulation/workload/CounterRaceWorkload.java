package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.math.BigInteger;
import java.util.List;

/**
 * At each step, several clients put one counter at once, or add large amounts to it. The clusters need the latest level and anti-entropy.
 *
 * <p>All numbers are positive, each put ends in the bits 0001, and each increment in 0000. So the last bits of a value tell how many puts it holds, and a
 * negative one has wrapped around. Both break I31 (rules.md N10, N11).
 */
public record CounterRaceWorkload(List<Moment> steps) implements Workload<Moment> {
    private static final String BUCKET = "counter-races";
    private static final int PUT_BITS = 0b1111;
    private static final List<Long> NUMBERS = List.of(1L, (1L << 60) + 1, Long.MAX_VALUE - (1L << 57) - PUT_BITS + 1);
    private static final List<Long> AMOUNTS = List.of(1L << 55, 1L << 57, 1L << 57, 1L << 62);

    @Override
    public CounterRaceWorkload withSteps(List<Moment> fewer) {
        return new CounterRaceWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(BUCKET, Bytes.EMPTY, 0)
                .in(cluster, firstId)
                .withType(BucketType.COUNTER, 0)
                .withNewShareGroup(bound -> cluster.number()));
    }

    @Override
    public Clients start(Stage stage) {
        Racers racers = new Racers(stage, stage.world().random("counter races", 0), stage.key("race"));
        stage.schedule(steps, racers::race);
        return racers;
    }

    private record Racers(Stage stage, SimRandom random, String key) implements Clients {
        void race() {
            boolean puts = random.chance(0.4);
            long number = random.pick(puts ? NUMBERS : AMOUNTS);
            ClientWrite put =
                    ApiCalls.request(BUCKET, key, puts ? Long.toString(number) : "", Bytes.EMPTY, false, null);
            for (int client = 0; client < 3; client++) {
                SimCluster cluster = random.pick(stage.fleet().clusters());
                stage.calls().write(cluster, puts ? put : put.with(new Mutation.Increment(number)), answer -> {
                    stage.calls().met(puts ? "counter_racing_puts" : "counter_large_increments");
                    judge(cluster, BigInteger.valueOf(answer.number()));
                    stage.calls().get(cluster, BUCKET, key, null, read -> judge(cluster, read));
                });
            }
        }

        @Override
        public void readAtRest() {
            for (SimCluster cluster : stage.fleet().clusters()) {
                stage.calls().getAtRest(cluster, BUCKET, key, read -> judge(cluster, read));
            }
        }

        private void judge(SimCluster cluster, ClientAnswer read) {
            for (Sibling sibling : read.siblings()) {
                judge(cluster, new BigInteger(sibling.value().utf8()));
            }
        }

        private void judge(SimCluster cluster, BigInteger value) {
            int puts = value.intValue() & PUT_BITS;
            if (value.signum() < 0 || puts > 1) {
                String fault = puts > 1 ? " holds " + puts + " puts" : " has wrapped around";
                stage.checks().findings(cluster).violated("I31", BUCKET + "/" + key, value + fault);
            }
            if (value.bitLength() >= Long.SIZE) {
                stage.calls().met("counter_beyond_64_bits");
            }
        }
    }
}
