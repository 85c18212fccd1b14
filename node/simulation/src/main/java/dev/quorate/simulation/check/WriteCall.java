package dev.quorate.simulation.check;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimDisk;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client with all its attempts, and what level 12 promises for it. All excuses from that promise are in this class.
 *
 * <ul>
 *   <li>I8: only one copy of the call is stored, which {@link CopyWitness} counts
 *   <li>I23: an acknowledged removal reports {@code overwrote}, and so does a plain put whose coordinator had a majority
 * </ul>
 */
public final class WriteCall {
    /** What the call leaves to the cluster. */
    public enum Kind {
        /** A plain put of siblings, or a put of a latest value. */
        PUT,
        /** An add to a set. */
        ADD,
        /** It removes what its caller has not named by a context. */
        REMOVAL,
        /** It has a condition, a context of siblings or a W below a majority, or is an increment. */
        OTHER
    }

    /**
     * What the caller has chosen.
     *
     * @param timeoutNanos of each attempt
     */
    public record Terms(Key key, Kind kind, boolean localQuorum, long timeoutNanos) {}

    private final SimWorld world;
    private final Situations situations;
    private final Findings findings;
    private final SimCluster cluster;
    private final Terms terms;
    private final long begunNanos;
    private final boolean belowLevel;
    private final SimDisk firstDisk;
    /** The owners when each attempt was sent, by the latest ring and by that of the asked node. */
    private final List<List<NodeId>> formerOwners = new ArrayList<>();

    private final SortedSet<Integer> asked = new TreeSet<>();
    private @Nullable SimProcess lastAsked;
    private long lastAttemptNanos;
    private int attempts;
    private boolean ended;
    private boolean outcomeIsKnown;
    private boolean lackedMajority;

    /** Create it when the first attempt is sent. */
    public WriteCall(Checks checks, SimCluster cluster, Terms terms) {
        this.world = checks.fleet().world();
        this.situations = checks.fleet().situations();
        this.findings = checks.findings(cluster);
        this.cluster = cluster;
        this.terms = terms;
        this.begunNanos = world.now();

        this.firstDisk = cluster.machine(1).disk();
        this.belowLevel = !checks.witness(cluster).levels().allNodesAllow(Feature.OFFERS);
    }

    /** Whether any node may have used a level below 12 when the call began. */
    boolean isBelowLevel() {
        return belowLevel;
    }

    private boolean isPromised() {
        return !belowLevel && terms.kind() != Kind.OTHER && !hasChangedItsDatacenter() && !hasLostTheOnlyDisk();
    }

    /** Nothing is left then of an earlier attempt, or of what has followed it. */
    private boolean hasLostTheOnlyDisk() {
        return attempts > 1 && cluster.machineCount() == 1 && cluster.machine(1).disk() != firstDisk;
    }

    /** The promise of a local quorum holds within one datacenter. */
    boolean hasChangedItsDatacenter() {
        return terms.localQuorum()
                && asked.stream()
                                .map(cluster.deployment()::datacenter)
                                .distinct()
                                .count()
                        > 1;
    }

    /** The client sends an attempt to that machine now. */
    public void attempt(int node) {
        SimProcess process = cluster.process(node);
        formerOwners.add(cluster.owners(terms.key()));
        if (process != null && cluster.serving().contains(process)) {
            LocalReplica replica = process.core().shards().get(0).replica();
            formerOwners.add(
                    replica.ownership().owners(terms.key(), replica.keyspace().hash(terms.key())));
        }
        if (isPromised()) {
            cluster.reachability().update();
            if (lastAsked != null && lastAsked != cluster.process(lastAsked.machine()) && lastAsked.machine() != node) {
                situations.happened(Situation.REPEATED_AFTER_A_CRASH);
            }
            if (terms.kind() == Kind.REMOVAL && process != null && !hadMajority(node)) {
                situations.happened(Situation.REMOVAL_WITHOUT_A_MAJORITY);
            }
        }
        attempts++;
        asked.add(node);
        lastAsked = process;
        lastAttemptNanos = world.now();
    }

    /** What the latest attempt gives as the age of its call; 0 for the first. */
    public int ageMillis() {
        return attempts == 1 ? 0 : (int) ((lastAttemptNanos - begunNanos) / 1_000_000 + 1);
    }

    /** The client makes no further attempt. Later faults excuse nothing. */
    public void end() {
        lackedMajority = anyCoordinatorLackedMajority();
        ended = true;
    }

    /** Ends the call, which has written nothing. */
    public void refused() {
        end();
        outcomeIsKnown = true;
    }

    /** Ends the call, and checks I23. */
    public void acknowledged(Report report) {
        end();
        outcomeIsKnown = true;
        if (!isPromised() || terms.kind() == Kind.ADD || report.overwrite() != Overwrite.UNKNOWN) {
            return;
        }
        boolean hasCause = attempts > 1
                ? lackedMajority
                : !hadMajority(report.coordinator().number()) || hasUsedHalfItsTime();
        if (terms.kind() == Kind.PUT && hasCause) {
            situations.happened(Situation.PUT_WITHOUT_A_MAJORITY);
            return;
        }
        findings.violated(
                "I23",
                terms.key().bytes().utf8(),
                this + " was acknowledged without overwrote"
                        + (hasCause ? "" : ", although a majority of the owners answered") + ": " + report);
    }

    /** Whether the call has the promise of a single copy. A sloppy put or add loses it if it is repeated and a coordinator had no majority. */
    public boolean isStoredOnce() {
        return isPromised() && !(attempts > 1 && mayUseFallbacks() && anyCoordinatorLackedMajority());
    }

    /** Whether an owner may have taken an offer of it, which its coordinator has given up. */
    boolean mayBeAnUnansweredOffer() {
        return isPromised() && !outcomeIsKnown;
    }

    /** Below level 12, each attempt may be rewritten once. */
    int maxCopies() {
        return isStoredOnce() ? 1 : belowLevel ? 2 * attempts : attempts;
    }

    private boolean mayUseFallbacks() {
        return terms.kind() != Kind.REMOVAL
                && !cluster.writesStrictly()
                && cluster.machineCount() > cluster.owners(terms.key()).size();
    }

    private boolean anyCoordinatorLackedMajority() {
        if (ended || !isPromised()) {
            return lackedMajority;
        }
        cluster.reachability().update();
        return Stream.concat(asked.stream(), allOwners().flatMap(List::stream).map(NodeId::number))
                .anyMatch(machine -> !hadMajority(machine));
    }

    /** A coordinator waits no longer for the owners, so the caller's timeout was too short for them. */
    private boolean hasUsedHalfItsTime() {
        return 2 * (world.now() - lastAttemptNanos) >= terms.timeoutNanos();
    }

    /** The slot may have moved during the call, or before it without the coordinator's knowledge. */
    private Stream<List<NodeId>> allOwners() {
        return Stream.concat(formerOwners.stream(), Stream.of(cluster.owners(terms.key())));
    }

    private boolean hadMajority(int machine) {
        return allOwners().allMatch(owners -> hadMajority(machine, owners));
    }

    private boolean hadMajority(int machine, List<NodeId> owners) {
        String datacenter =
                cluster.deployment().datacenter(terms.localQuorum() && !asked.isEmpty() ? asked.first() : machine);
        List<NodeId> counting = owners.stream()
                .filter(owner -> !terms.localQuorum()
                        || cluster.deployment().datacenter(owner.number()).equals(datacenter))
                .toList();
        return cluster.reachability().hadMajority(machine, counting, begunNanos);
    }

    @Override
    public String toString() {
        return terms.kind() + " of " + begunNanos / 1_000 + "us with " + attempts + " attempts at " + asked;
    }
}
