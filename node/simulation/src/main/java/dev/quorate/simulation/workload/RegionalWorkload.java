package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import java.util.List;

/** Each step writes to a bucket that has another dictionary in each cluster. L8: the value stays where it was written. */
public record RegionalWorkload(List<Moment> steps) implements Workload<Moment> {
    private static final String REGIONAL = "regional";
    private static final String KEY = "home";

    /** Its last byte is odd, so the simulated compression changes it. */
    private static final String VALUE = "value";

    @Override
    public RegionalWorkload withSteps(List<Moment> fewer) {
        return new RegionalWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(
                new MajorityBucket(REGIONAL, Bytes.utf8("dictionary " + cluster.number()), 0).in(cluster, firstId));
    }

    @Override
    public Clients start(Stage stage) {
        RegionalClients clients = new RegionalClients(stage);
        stage.schedule(steps, clients::write);
        return clients;
    }

    private static final class RegionalClients implements Clients {
        private final Stage stage;
        private final SimCluster home;
        private boolean acknowledged;

        RegionalClients(Stage stage) {
            this.stage = stage;
            this.home = stage.world().random("regional", 0).pick(stage.fleet().clusters());
        }

        void write() {
            stage.calls()
                    .write(
                            home,
                            ApiCalls.request(REGIONAL, stage.key(KEY), VALUE, Bytes.EMPTY, false, null),
                            answer -> acknowledged = true);
        }

        @Override
        public void readAtRest() {
            for (SimCluster cluster : stage.fleet().clusters()) {
                stage.calls().getAtRest(cluster, REGIONAL, stage.key(KEY), answer -> {
                    boolean shown = !answer.siblings().isEmpty();
                    if (cluster != home && shown) {
                        stage.findings().violated(Violation.GARBLED, KEY, cluster + " shows a value of " + home);
                    } else if (answer.siblings().stream()
                            .anyMatch(sibling -> !sibling.value().utf8().equals(VALUE))) {
                        stage.findings().violated(Violation.GARBLED, KEY, home + " shows " + answer.siblings());
                    } else if (cluster == home && acknowledged && !shown) {
                        stage.findings().violated("I1", KEY, home + " has lost an acknowledged value");
                    }
                });
            }
        }
    }
}
