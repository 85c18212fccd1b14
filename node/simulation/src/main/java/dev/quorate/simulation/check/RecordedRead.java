package dev.quorate.simulation.check;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Report;
import dev.quorate.simulation.check.History.Answer;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.List;

/** Enters one read of the default bucket into the history, with the evidence of the witnesses. Create it when the read begins. */
public final class RecordedRead {
    /** The purpose of a read, on which the expected result depends. */
    public enum Occasion {
        USUAL,
        /** The last read of the key from all its replicas. */
        LAST,
        /** The read of a single replica after all have become equal. */
        SETTLED
    }

    /** In place of R. */
    public static final int LOCAL_QUORUM = 0;

    private final Checks checks;
    private final SimCluster cluster;
    private final String client;
    private final Key key;
    private final int r;
    private final Occasion occasion;
    private final long invoked;

    public RecordedRead(Checks checks, SimCluster cluster, String client, Key key, int r, Occasion occasion) {
        this.checks = checks;
        this.cluster = cluster;
        this.client = client;
        this.key = key;
        this.r = r;
        this.occasion = occasion;
        this.invoked = checks.fleet().world().now();
    }

    /** The values of an answer, as the history names them. */
    public List<String> values(ClientAnswer received) {
        return received.siblings().stream().map(checks.dots()::nameOf).toList();
    }

    /** Returns what the client has seen by this answer of that node. */
    public Seen answered(int node, ClientAnswer received) {
        Situations situations = checks.fleet().situations();
        Report report = received.report();
        List<String> values = values(received);
        String name = key.bytes().utf8();
        long now = checks.fleet().world().now();
        int required = r == LOCAL_QUORUM ? report.required() : r;
        int owners = cluster.leavesToBucket(r) && report.strict() ? r : Math.min(required, report.primaries());
        if (owners < required) {
            situations.happened(Situation.READ_WITH_STAND_INS);
        }
        if (!cluster.isFenced(owners)) {
            owners -= cluster.removedAmong(report.acknowledged());
        }
        Answer answer = received.partial()
                ? checks.history().partialRead(name, client, invoked, now, values)
                : checks.history().read(name, client, owners, invoked, now, occasion == Occasion.LAST, values);
        if (r == LOCAL_QUORUM) {
            String datacenter = checks.witness(cluster).localQuorumAnswered(key, node, report);
            answer.localQuorumIn = report.strict() && cluster.ring().stayedInItsDatacenters(key) ? datacenter : "";
        }
        answer.cluster = cluster.number();
        answer.settled = occasion == Occasion.SETTLED && !received.partial();
        answer.covered = checks.dots().covered(key, checks.dots().open(key, received.contextToken()));
        if (received.partial()) {
            situations.happened(Situation.PARTIAL_ANSWER);
        }
        if (values.size() >= 3) {
            situations.happened(Situation.THREE_SIBLINGS_READ);
        }
        return answer.seen();
    }
}
