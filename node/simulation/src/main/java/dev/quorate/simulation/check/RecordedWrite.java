package dev.quorate.simulation.check;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.simulation.check.History.Answer;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.check.History.Write;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enters the attempts at one write of the default bucket into the history, with the evidence of the witnesses. Each
 * attempt writes its own value, so that the checker sees which of them a reader got.
 */
public final class RecordedWrite {
    /** What sets a write apart from a put with the caller's context. */
    public enum Trait {
        DELETE,
        IF_ABSENT,
        LOCAL_QUORUM,
        RETURNS_SIBLINGS,
        /** Its context is one that an SDK remembered. */
        CARRIED,
        /** It continues from the last answer that its client received for the key. */
        IN_SESSION
    }

    /** What all attempts have in common. {@code seen} is null for a write without a context. */
    public record Request(
            String id, String client, Key key, @Nullable Seen seen, int w, Set<Trait> traits) {
        public boolean has(Trait trait) {
            return traits.contains(trait);
        }
    }

    /** The index of the acknowledged attempt among the writes of its key, and what the client has seen by the answer. */
    public record Acknowledgement(int index, Seen seen) {}

    private final SimWorld world;
    private final Situations situations;
    private final History history;
    private final DotWitness dots;
    private final ClusterWitness witness;
    private final SimCluster cluster;
    private final Request request;
    private final Key key;
    private final List<Write> attempts = new ArrayList<>();

    public RecordedWrite(Checks checks, SimCluster cluster, Request request) {
        this.world = checks.fleet().world();
        this.situations = checks.fleet().situations();
        this.history = checks.history();
        this.dots = checks.dots();
        this.witness = checks.witness(cluster);
        this.cluster = cluster;
        this.request = request;
        this.key = request.key();
    }

    public int attempts() {
        return attempts.size();
    }

    /** The client sends another attempt now. Returns the value that a put has to store. */
    public String attempt() {
        Write write = history.invoke(
                new History.Intent(
                        key.bytes().utf8(),
                        request.client(),
                        request.has(Trait.DELETE),
                        request.seen(),
                        request.w(),
                        attempts.isEmpty()),
                world.now());
        write.cluster = cluster.number();
        write.attemptAt(request.id());
        write.mayBeStoredTwice();
        attempts.add(write);
        if (request.has(Trait.CARRIED)) {
            write.carriesItsContext();
            situations.happened(Situation.CONTEXT_CARRIED);
        }
        write.rewritable = write.replacesUnseen()
                && !request.has(Trait.IF_ABSENT)
                && cluster.setup().blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN
                && (request.has(Trait.LOCAL_QUORUM)
                        || 2 * request.w() > cluster.setup().n());
        if (request.has(Trait.IN_SESSION)) {
            history.goesOnFromWhatItsClientSaw(write);
        }
        return write.value();
    }

    private Write latest() {
        return attempts.get(attempts.size() - 1);
    }

    /** A node has answered the latest attempt with a failure. */
    public void failed(Failure failure) {
        // Only this failure can come from another node while the coordinator is still at work.
        latest().rewritable &= failure.kind() == Failure.Kind.DEADLINE;
    }

    /** The latest attempt wrote nothing. The outcome of a retry stays unknown, since it may have joined an earlier attempt. */
    public void refused() {
        if (attempts.size() == 1) {
            latest().refused(world.now());
        }
    }

    /** The node has acknowledged the latest attempt. Returns null if the answer covers no attempt, which violates I2. */
    public @Nullable Acknowledgement acknowledged(int node, ClientAnswer received) {
        Write asked = latest();
        asked.rewritable = false;
        Report report = received.report();
        CausalContext context = dots.open(key, received.contextToken());
        Write acknowledged = asked.isDelete() ? storedDelete(node, report, context) : storedPut(node, report, context);
        if (report.fallbacks() > 0) {
            situations.happened(Situation.WRITE_WITH_STAND_INS);
        }
        if (acknowledged == null) {
            witness.findings()
                    .violated("I2", key.bytes().utf8(), "the context answered to " + asked + " does not cover it");
            return null;
        }
        if (attempts.size() == 1) {
            reported(acknowledged, report, context);
        }
        Answer answer = request.has(Trait.RETURNS_SIBLINGS)
                ? history.siblings(
                        key.bytes().utf8(),
                        request.client(),
                        asked.invoked,
                        world.now(),
                        received.siblings().stream().map(dots::nameOf).toList())
                : history.ownContext(acknowledged, world.now());
        answer.partial = received.partial();
        answer.covered = dots.covered(key, context);
        return new Acknowledgement(acknowledged.index, answer.seen());
    }

    private @Nullable Write storedDelete(int node, Report report, CausalContext context) {
        Dot dot = dots.deletionIn(key, context, cluster.number(), report.coordinator());
        if (dot == null) {
            return null;
        }
        dots.accountFor(key, dot, latest());
        stored(latest(), dot, node, report);
        situations.happened(Situation.DELETE_ACKNOWLEDGED);
        return latest();
    }

    private @Nullable Write storedPut(int node, Report report, CausalContext context) {
        Write acknowledged = null;
        for (Write sent : attempts) {
            Write attempt = latestCopy(sent, context);
            Dot dot = dots.dotOf(attempt);
            if (dot != null && context.covers(dot)) {
                // A first attempt that a suspended node executes last replaces the later ones, and gives the answer.
                boolean replaced = acknowledged != null && acknowledged.isAfter(attempt);
                acknowledged = replaced ? acknowledged : attempt;
                stored(attempt, dot, node, report);
            }
        }
        return acknowledged;
    }

    private Write latestCopy(Write put, CausalContext context) {
        Write second = put.secondCopy;
        return second != null && dots.covered(key, context).get(second.index) ? second : put;
    }

    private void stored(Write write, Dot dot, int node, Report report) {
        if (request.has(Trait.LOCAL_QUORUM)) {
            String datacenter = witness.localQuorumAnswered(key, node, report);
            write.required(report.required());
            write.localQuorumIn = report.strict() ? datacenter : "";
        }
        boolean growing = !request.has(Trait.LOCAL_QUORUM) && cluster.leavesToBucket(request.w());
        if (growing) {
            write.storedByMajority(report.required(), report.strict());
        }
        witness.records().acknowledged(report.acknowledged(), write.required(), key, dot);
        write.acknowledged(
                world.now(),
                report.acknowledged().stream().map(witness.records()::nameOf).toList());
        if (!growing) {
            write.acknowledgedByOwners(report.primaries());
        }
    }

    /** The promise of a plain write ends where that of a strict read of as many owners does. */
    private void reported(Write write, Report report, CausalContext context) {
        if (!write.isDelete() && (report.overwrite() == Overwrite.REWRITTEN) != (attempts.get(0).secondCopy != null)) {
            witness.findings()
                    .violated(
                            "I8",
                            key.bytes().utf8(),
                            write + " reports " + report.overwrite() + ", which does not fit its dots");
        }
        boolean promised = report.overwrite() != Overwrite.UNKNOWN
                && (request.has(Trait.LOCAL_QUORUM)
                        ? report.strict() && cluster.ring().stayedInItsDatacenters(key)
                        : cluster.isFenced(cluster.setup().n() / 2 + 1) || !history.wasAnyRemoved(0, world.now()));
        write.reported(promised, promised && report.overwrite() == Overwrite.REWRITTEN);
        if (promised) {
            write.covered = witness.records().coveredOrCollected(key, context);
            situations.happened(Situation.OVERWROTE);
        }
    }
}
