package dev.quorate.simulation.check;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.simulation.check.History.Answer;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.check.History.Write;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enters one write of the default bucket into the history, with the evidence of the witnesses. All its attempts carry the
 * same value, and {@link DotWitness} tells the stored copies apart. Only after a refusal of the first attempt does the client
 * take a new value, so that the checker sees it if the refused one is read.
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
            String id, String client, Key key, @Nullable Seen seen, int w, long timeoutNanos, Set<Trait> traits) {
        public boolean has(Trait trait) {
            return traits.contains(trait);
        }
    }

    /** The index of the acknowledged copy among the writes of its key, and what the client has seen by the answer. */
    public record Acknowledgement(int index, Seen seen) {}

    private final SimWorld world;
    private final Situations situations;
    private final History history;
    private final DotWitness dots;
    private final ClusterWitness witness;
    private final SimCluster cluster;
    private final Request request;
    private final Key key;
    private final CopyWitness copies;
    private final WriteCall call;
    private Write write;
    private int attempts;

    public RecordedWrite(Checks checks, SimCluster cluster, Request request) {
        this.world = checks.fleet().world();
        this.situations = checks.fleet().situations();
        this.history = checks.history();
        this.dots = checks.dots();
        this.witness = checks.witness(cluster);
        this.cluster = cluster;
        this.request = request;
        this.key = request.key();
        this.copies = checks.copies();
        this.call = new WriteCall(
                checks,
                cluster,
                new WriteCall.Terms(key, kind(), request.has(Trait.LOCAL_QUORUM), request.timeoutNanos()));
        this.write = invoke();
        write.rewritable = call.isBelowLevel() && kind() != WriteCall.Kind.OTHER;
        if (request.has(Trait.CARRIED)) {
            situations.happened(Situation.CONTEXT_CARRIED);
        } else if (followsAnOpenCall()) {
            situations.happened(Situation.WRITTEN_BEHIND_AN_OPEN_CALL);
        }
    }

    private WriteCall.Kind kind() {
        boolean plain = (request.seen() == null || request.has(Trait.CARRIED))
                && !request.has(Trait.IF_ABSENT)
                && cluster.setup().blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN;
        boolean majority = request.has(Trait.LOCAL_QUORUM)
                || 2 * request.w() > cluster.setup().n();
        if (!plain || !majority) {
            return WriteCall.Kind.OTHER;
        }
        return request.has(Trait.DELETE) ? WriteCall.Kind.REMOVAL : WriteCall.Kind.PUT;
    }

    private Write invoke() {
        Write invoked = history.invoke(
                new History.Intent(
                        key.bytes().utf8(),
                        request.client(),
                        request.has(Trait.DELETE),
                        request.seen(),
                        request.w(),
                        true),
                world.now());
        invoked.cluster = cluster.number();
        invoked.attemptAt(request.id());
        if (call.isBelowLevel() || kind() == WriteCall.Kind.OTHER) {
            invoked.mayBeStoredTwice();
        }
        if (request.has(Trait.CARRIED)) {
            invoked.carriesItsContext();
        }
        if (request.has(Trait.IN_SESSION)) {
            history.goesOnFromWhatItsClientSaw(invoked);
        }
        if (!invoked.isDelete()) {
            copies.watch(key, invoked.value(), call);
        }
        return invoked;
    }

    private boolean followsAnOpenCall() {
        return write.past().stream()
                .mapToObj(write.key.writes::get)
                .anyMatch(earlier -> earlier.replacesUnseen()
                        && earlier.outcome() == History.Outcome.UNKNOWN
                        && !earlier.onlyOffered
                        && world.now() - earlier.invoked < request.timeoutNanos());
    }

    public int attempts() {
        return attempts;
    }

    /** What the latest attempt gives as the age of its call. */
    public int callAgeMillis() {
        return call.ageMillis();
    }

    /** The client sends another attempt to that machine now. Returns the value that a put has to store. */
    public String attempt(int node) {
        // Each datacenter settles a local quorum by itself, so a repetition in another one may replace values too.
        if (++attempts == 1 && !request.has(Trait.LOCAL_QUORUM)) {
            dots.firstAttemptSent(request.id(), node);
        } else if (write.outcome() == History.Outcome.NOTHING_WRITTEN) {
            write = invoke();
        }
        call.attempt(node);
        write.changedItsDatacenter = call.hasChangedItsDatacenter();
        return write.value();
    }

    /** A node has answered the latest attempt with a failure. */
    public void failed(Failure failure) {
        // Only this failure can come from another node while the coordinator is still at work.
        write.rewritable &= attempts > 1 || failure.kind() == Failure.Kind.DEADLINE;
    }

    /** The latest attempt wrote nothing. The outcome of a retry stays unknown, since it may have joined an earlier attempt. */
    public void refused() {
        if (attempts == 1) {
            write.refused(world.now());
        }
    }

    /** The client makes no further attempt, and has no acknowledgement. */
    public void gaveUp() {
        call.end();
    }

    /** The node has acknowledged the latest attempt. Returns null if the answer fits no stored copy, which violates I2. */
    public @Nullable Acknowledgement acknowledged(int node, ClientAnswer received) {
        write.rewritable &= attempts > 1;
        Report report = received.report();
        call.acknowledged(report);
        CausalContext context = dots.open(key, received.contextToken());
        Write own = write.isDelete() ? storedDelete(node, report, context) : storedPut(node, report, context);
        // A repetition that finds its earlier attempt gets a context of that value alone, or without it if it has been
        // replaced since.
        boolean mayBeFound = attempts > 1
                && write.replacesUnseen()
                && cluster.ring().latest().allows(Feature.OFFERS);
        Write acknowledged = own == null && mayBeFound ? found(node, report) : own;
        if (report.fallbacks() > 0) {
            situations.happened(Situation.WRITE_WITH_STAND_INS);
        }
        if (acknowledged == null) {
            witness.findings()
                    .violated("I2", key.bytes().utf8(), "the context answered to " + write + " does not cover it");
            return null;
        }
        reported(acknowledged, report, mayBeFound ? null : context);
        Answer answer = request.has(Trait.RETURNS_SIBLINGS)
                ? history.siblings(
                        key.bytes().utf8(),
                        request.client(),
                        write.invoked,
                        world.now(),
                        received.siblings().stream().map(dots::nameOf).toList())
                : history.ownContext(
                        acknowledged, mayBeFound ? copiesIn(context, acknowledged) : List.of(), world.now());
        answer.partial = received.partial() || mayBeFound && !request.has(Trait.RETURNS_SIBLINGS);
        answer.outdated = own == null && !request.has(Trait.RETURNS_SIBLINGS);
        answer.covered = dots.covered(key, context);
        return new Acknowledgement(acknowledged.index, answer.seen());
    }

    /** A repetition gets a context of all copies that it finds. There are several if a node below the level has built one. */
    private List<Write> copiesIn(CausalContext context, Write acknowledged) {
        return storedCopies().stream()
                .filter(copy -> !acknowledged.isAfter(copy) && !copy.isAfter(acknowledged))
                .filter(copy -> Optional.ofNullable(dots.dotOf(copy))
                        .filter(context::covers)
                        .isPresent())
                .toList();
    }

    private @Nullable Write storedDelete(int node, Report report, CausalContext context) {
        Dot dot = dots.deletionIn(key, context, cluster.number(), report.coordinator());
        if (dot == null) {
            return null;
        }
        dots.accountFor(key, dot, write);
        stored(write, dot, node, report);
        situations.happened(Situation.DELETE_ACKNOWLEDGED);
        return write;
    }

    private @Nullable Write storedPut(int node, Report report, CausalContext context) {
        Write acknowledged = null;
        for (Write copy : storedCopies()) {
            Dot dot = dots.dotOf(copy);
            if (dot != null && context.covers(dot)) {
                // A first attempt that a suspended node executes last replaces the later ones, and gives the answer.
                boolean replaced = acknowledged != null && acknowledged.isAfter(copy);
                acknowledged = replaced ? acknowledged : copy;
                stored(copy, dot, node, report);
            }
        }
        return acknowledged;
    }

    /** The stored copy that the acknowledging nodes must know. Nothing names the tombstone of a delete, so only I23 judges that. */
    private @Nullable Write found(int node, Report report) {
        if (write.isDelete()) {
            write.dotUnknown = true;
            stored(write, null, node, report);
            return write;
        }
        for (Write copy : storedCopies()) {
            Dot dot = dots.dotOf(copy);
            if (dot != null && witness.records().mayKnow(report.acknowledged(), key, dot)) {
                stored(copy, dot, node, report);
                return copy;
            }
        }
        return null;
    }

    /** The last offer of a sloppy put may be stored only within a later write that covers it. */
    private List<Write> storedCopies() {
        List<Write> shown =
                write.copies.stream().filter(copy -> !copy.onlyOffered).toList();
        return shown.isEmpty() && !write.copies.isEmpty() ? List.of(write.copies.get(write.copies.size() - 1)) : shown;
    }

    private void stored(Write copy, @Nullable Dot dot, int node, Report report) {
        if (request.has(Trait.LOCAL_QUORUM)) {
            String datacenter = witness.localQuorumAnswered(key, node, report);
            copy.required(report.required());
            copy.localQuorumIn = report.strict() ? datacenter : "";
        }
        boolean growing = !request.has(Trait.LOCAL_QUORUM) && cluster.leavesToBucket(request.w());
        if (growing) {
            copy.storedByMajority(report.required(), report.strict());
        }
        if (dot != null) {
            witness.records().acknowledged(report.acknowledged(), copy.required(), key, dot);
        }
        copy.acknowledged(
                world.now(),
                report.acknowledged().stream().map(witness.records()::nameOf).toList());
        if (!growing) {
            copy.acknowledgedByOwners(report.primaries());
        }
    }

    /** The promise of a plain write ends where that of a strict read of as many owners does. */
    private void reported(Write copy, Report report, @Nullable CausalContext context) {
        boolean rewritten = report.overwrite() == Overwrite.REWRITTEN;
        boolean fitsItsDots =
                copy.isDelete() || attempts > 1 || rewritten == storedCopies().size() > 1;
        if (!fitsItsDots) {
            witness.findings()
                    .violated(
                            "I8",
                            key.bytes().utf8(),
                            copy + " reports " + report.overwrite() + ", which does not fit its dots");
        }
        boolean promised = report.overwrite() != Overwrite.UNKNOWN
                && (request.has(Trait.LOCAL_QUORUM)
                        ? report.strict() && cluster.ring().stayedInItsDatacenters(key)
                        : cluster.isFenced(cluster.setup().n() / 2 + 1) || !history.wasAnyRemoved(0, world.now()));
        copy.reported(promised, promised && rewritten);
        if (promised) {
            copy.covered = context == null
                    ? null
                    : witness.records().coveredOrCollected(key, dots.replacedWith(copy, context));
            situations.happened(Situation.OVERWROTE);
        }
    }
}
