package dev.quorate.simulation.workload;

import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.Convergence;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.RecordedRead.Occasion;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.ArrayList;
import java.util.List;

/** The requests that {@link KeyValueProbes} sends to one cluster. Each step lets time pass until its requests have ended. */
final class ClusterProbes {
    private static final long SECOND = 1_000_000_000L;

    /** Attempts after which a healed cluster must have answered. */
    private static final int LAST_ATTEMPTS = 20;

    private static final long LAST_TIMEOUT = SECOND;

    /**
     * With a quorum and no faults, a write is acknowledged within its deadline; the first attempt may meet a connection that
     * is just opening, or be forwarded over an idle one to a lost owner.
     */
    private static final int ATTEMPTS_WITHOUT_THE_LOST = 2;

    /**
     * Number of keys whose service without lost machines, and whose single replicas, are checked: so every plan takes
     * the same time.
     */
    private static final int SAMPLED_KEYS = 8;

    /** Time in which an operator solves what the cluster cannot solve by itself. */
    private static final long OPERATOR = 60 * SECOND;

    /** No run has so many bytes of hints for one owner. */
    private static final int ROOM_FOR_ALL_HINTS = 1 << 20;

    private final SimWorld world;
    private final SimMetrics metrics;
    private final Situations situations;
    private final Findings findings;
    private final SimCluster cluster;
    private final Setup setup;
    private final SimClient client;
    private int probesOutstanding;
    private int plainProbes;

    ClusterProbes(Stage stage, SimCluster cluster, SimClient client) {
        this.world = stage.world();
        this.metrics = stage.fleet().metrics();
        this.situations = stage.fleet().situations();
        this.findings = stage.checks().findings(cluster);
        this.cluster = cluster;
        this.setup = cluster.setup();
        this.client = client;
    }

    /** I17: with a minority lost for good, clients that reach W replicas are served within their deadline. */
    void serveWithoutTheLost() {
        List<Integer> lost = new ArrayList<>();
        List<Integer> remaining = new ArrayList<>();
        for (int machine = 1; machine <= setup.nodes(); machine++) {
            (setup.isLost(machine) ? lost : remaining).add(machine);
        }
        if (lost.isEmpty()) {
            return;
        }
        cluster.healAllBut(lost, setup.lostByCrash());
        world.runUntil(Math.max(world.now(), cluster.network().lastArrivalNanos()) + Settling.REST_NANOS);
        if (cluster.network().needAnOperator(remaining)) {
            // All remaining machines have new addresses. Once the cluster can continue by itself, it has no more time
            // than otherwise.
            long giveUp = world.now() + OPERATOR;
            while (cluster.network().needAnOperator(remaining) && world.now() < giveUp) {
                world.runUntil(world.now() + SECOND / 2);
            }
            world.runUntil(world.now() + Settling.REST_NANOS);
        }
        // The operator may have helped just before the first rest ended.
        world.runUntil(Math.max(world.now(), cluster.network().lastHelpNanos() + Settling.REST_NANOS));
        for (int key = 0; key < Math.min(SAMPLED_KEYS, setup.keys()); key++) {
            int copies = 0;
            // A wiped node answers no reads until it has completed exchanges with all other owners, lost ones included.
            int readable = 0;
            for (NodeId owner : cluster.owners(Setup.key(key))) {
                boolean left = !setup.isLost(owner.number());
                copies += left ? 1 : 0;
                readable += left && cluster.answersReads(owner, Setup.key(key)) ? 1 : 0;
            }
            // A fallback without room for another hint has to refuse.
            boolean fallbacksCount = setup.writeMode() == Mode.SLOPPY && setup.hintBytes() >= ROOM_FOR_ALL_HINTS;
            if ((fallbacksCount ? remaining.size() : copies) >= setup.w() && readable > 0) {
                probesOutstanding++;
                writeWithoutTheLost(key, remaining.get(key % remaining.size()), readable, 1);
            }
        }
        runUntilProbed();
    }

    private void writeWithoutTheLost(int key, int node, int copies, int attempt) {
        ClientOp operation = lastOperation(2_000_000 + key * LAST_ATTEMPTS + attempt, key, node, copies, setup.w());
        SimClient.Ending ending = acknowledged -> {
            if (acknowledged) {
                probesOutstanding--;
                situations.happened(Situation.SERVED_WITHOUT_THE_LOST);
                if (2 * copies > setup.n() && judgesPlainWrites()) {
                    boolean forwards =
                            cluster.owners(Setup.key(key)).stream().noneMatch(owner -> owner.number() == node);
                    overwrite(key, node, forwards ? ATTEMPTS_WITHOUT_THE_LOST : 1);
                }
            } else if (attempt < ATTEMPTS_WITHOUT_THE_LOST) {
                retrySoon(() -> writeWithoutTheLost(key, node, copies, attempt + 1));
            } else {
                probesOutstanding--;
                findings.violated(
                        Violation.AVAILABILITY,
                        "k" + key,
                        "n" + node + " reaches " + copies + " replicas, but accepts no write with w=" + setup.w() + ": "
                                + client.lastFailure() + ";" + cluster.unreachable());
            }
        };
        client.readAndWrite(operation, ending);
    }

    private boolean judgesPlainWrites() {
        return setup.blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN;
    }

    /** I23: while a majority of the owners is healthy, a plain write reports that it overwrote. */
    private void overwrite(int key, int node, int attempts) {
        int majority = setup.n() / 2 + 1;
        probesOutstanding++;
        client.plainWrite(
                lastOperation(3_000_000 + plainProbes++, key, node, majority, majority), true, acknowledged -> {
                    probesOutstanding--;
                    if (!acknowledged && attempts > 1) {
                        overwrite(key, node, attempts - 1);
                    } else if (!acknowledged || !client.lastOverwrote()) {
                        findings.violated(
                                acknowledged ? "I23" : Violation.AVAILABILITY,
                                "k" + key,
                                "a plain write through n" + node + " did not overwrite, although a majority is healthy"
                                        + (acknowledged
                                                ? ""
                                                : ": " + client.lastFailure() + ";" + cluster.unreachable()));
                    }
                });
    }

    /** I23: without faults, plain writes that follow each other at one coordinator miss nothing. They use a key of their own, and so hide no loss. */
    void overwriteThroughOneOwner() {
        if (!judgesPlainWrites()) {
            return;
        }
        int key = setup.keys() + cluster.number() - 1;
        long before = secondRounds();
        for (int i = 0; i < 3; i++) {
            overwrite(key, cluster.owners(Setup.key(key)).get(0).number(), 1);
            runUntilProbed();
        }
        if (secondRounds() != before) {
            findings.violated(
                    "I23", "k" + key, "plain writes through one owner of a healthy cluster needed a second round");
        }
    }

    private long secondRounds() {
        return metrics.total("plain_writes_read_total") + metrics.total("offers_rebuilt_total");
    }

    /** I17: once healed, every node serves a read, and a write with its context. */
    void writeEverywhere() {
        List<Integer> active = cluster.ring().activeMachines();
        probesOutstanding += active.size();
        active.forEach(node -> writeUntilAcknowledged(node, 1));
        runUntilProbed();
    }

    private void writeUntilAcknowledged(int node, int attempt) {
        ClientOp operation = lastOperation(
                1_000_000 + node * LAST_ATTEMPTS + attempt, node % setup.keys(), node, setup.n(), setup.n());
        client.readAndWrite(operation, acknowledged -> {
            if (acknowledged) {
                probesOutstanding--;
            } else if (attempt < LAST_ATTEMPTS) {
                retrySoon(() -> writeUntilAcknowledged(node, attempt + 1));
            } else {
                probesOutstanding--;
                findings.violated(
                        Violation.AVAILABILITY,
                        "k" + node % setup.keys(),
                        "the healed n" + node + " accepts no write after a read: " + client.lastFailure() + ";"
                                + cluster.unreachable());
            }
        });
    }

    /** Reads every key from all its owners. */
    void readAll() {
        for (int key = 0; key < setup.keys(); key++) {
            probesOutstanding++;
            readUntilAnswered(key, 1);
        }
        runUntilProbed();
    }

    private void readUntilAnswered(int key, int attempt) {
        List<Integer> active = cluster.ring().activeMachines();
        int node = active.get((key + attempt) % active.size());
        client.get(read(key, node, setup.n()), Occasion.LAST, token -> {
            if (token != null) {
                probesOutstanding--;
            } else if (attempt < LAST_ATTEMPTS) {
                retrySoon(() -> readUntilAnswered(key, attempt + 1));
            } else {
                probesOutstanding--;
                findings.violated(
                        Violation.AVAILABILITY,
                        "k" + key,
                        "the healed cluster does not answer a read of all " + setup.n());
            }
        });
    }

    void compareReplicas() {
        for (Violation found : new Convergence(cluster.contents(), cluster::owners).differences()) {
            findings.violated(found.invariant(), found.key(), found.text());
        }
    }

    void readFromEachReplica() {
        for (int key = 0; key < Math.min(SAMPLED_KEYS, setup.keys()); key++) {
            for (NodeId owner : cluster.owners(Setup.key(key))) {
                probesOutstanding++;
                client.get(read(key, owner.number(), 1), Occasion.SETTLED, token -> probesOutstanding--);
            }
        }
        runUntilProbed();
    }

    private void retrySoon(Runnable attempt) {
        world.after(SECOND / 4, SimWorld.WORLD_LANE, SimWorld.EventKind.CLIENT, attempt);
    }

    private void runUntilProbed() {
        long giveUp = world.now() + (LAST_ATTEMPTS + 1) * 3 * SECOND;
        while (probesOutstanding > 0 && world.now() < giveUp && world.step()) {
            // Runs single events until all have been answered.
        }
    }

    private ClientOp lastOperation(int number, int key, int node, int r, int w) {
        return new ClientOp(
                number,
                world.now(),
                setup.clients(),
                key,
                ClientOp.Action.READ_MODIFY_WRITE,
                node,
                node,
                r,
                w,
                1,
                ClientOp.Retry.NEVER,
                false,
                LAST_TIMEOUT,
                0,
                cluster.number(),
                cluster.number());
    }

    private ClientOp read(int key, int node, int r) {
        return lastOperation(0, key, node, r, setup.w());
    }
}
