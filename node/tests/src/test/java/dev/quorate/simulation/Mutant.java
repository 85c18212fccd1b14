package dev.quorate.simulation;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Subject;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Plausible mistakes, each a single change, that the checker has to find. Those named A1 to A12 and O1 to O15 break the rule of that
 * number in docs/internals/rules.md.
 */
enum Mutant {
    M1("a node that lost data repeats the sequence numbers of its old boot", new Subject() {
        @Override
        public long boot(Start start) {
            return start.lostData() ? start.last() : start.fresh();
        }
    }),
    M2("a restored image continues with its old boot number", new Subject() {
        @Override
        public long boot(Start start) {
            return start.diskReplaced() && start.last() != 0 ? start.last() : start.fresh();
        }
    }),
    M3("a damaged record counts as absent"),
    M4("two machines use the id of one node", new Subject() {
        @Override
        public NodeId identity(int machine) {
            return new NodeId(machine == 2 ? 1 : machine);
        }
    }),
    M5("a deletion loses the context of what it superseded"),
    SEEN_NOTHING("an empty context counts as none"),
    M11("writes are acknowledged before they are durable"),
    M12("writes are acknowledged with one copy less than W"),
    M14("a context covers siblings that the answer does not contain"),
    PARTIAL_CONTEXT("the context of an answer that cannot carry all siblings covers those that it leaves out"),
    M15("of two siblings from one node, only the later is kept"),
    M16("a merge of concurrent versions keeps one side"),
    M17("contexts are pruned to the present siblings"),
    M19("read repair sends the stale values"),
    M22("a retry is written again with another dot"),
    M18("a node hashes siblings in an order of its own"),
    M24("a failed sync of the log counts as successful"),
    M25("checksums of records are not compared"),
    M26("of concurrent siblings, only the one with the latest clock is kept"),
    I7("stale replicas count as equal"),
    I16("replicas that are equal are repaired"),
    A1("the answer to a put has the whole stored context"),
    A2("a boot number is used again after every restart", new Subject() {
        @Override
        public long boot(Start start) {
            return start.last() == 0 ? start.fresh() : start.last();
        }
    }),
    A2_UNNOTICED("new dots are not checked for earlier use"),
    A3("updates do not wait behind a read that decides an earlier one"),
    A4("a merge that changes nothing is acknowledged at once"),
    C_ONE_SOURCE("a single accuser makes a member DOWN"),
    A7("a node that may have lost acknowledged writes answers reads"),
    A11("a retry without a context supersedes what its coordinator holds"),
    M7("a hint is deleted as soon as it is sent"),
    M13("a fallback counts as an owner in strict operations too"),
    A8("an acknowledged hint is deleted though its record has changed since"),
    A9("a fallback without room for another hint stores the write without one"),
    A10("a fallback stores a record without its hint"),
    M9("records with hints are deleted after their slot was transferred"),
    ADDRESS_FOR_EVER("the ring keeps the first addresses of members"),
    ADDRESS_BY_THE_FIRST("only the first voter proposes the new address of a member"),
    U1("a feature is used too early"),
    D3_HALF("half of the owners in a datacenter are a local quorum"),
    D3_FAR("acknowledgements of other datacenters count for a local quorum"),
    O1_CARRIED("a carried context counts as the caller's"),
    O1_EMPTY("the context of an absent key makes a write plain"),
    O2("an owner calls a write alone beside a tombstone that it was not sent"),
    O3("a plain write that was not alone reads one owner"),
    O4("a plain write whose first copy was replaced is not made again"),
    O5("a plain write fails with its read"),
    O6("a retry of a plain write replaces what other owners hold"),
    O9_THE_PARTNER_TAKES_ANY_OFFER("a partner takes an offer that has missed a sibling"),
    O13_A_REPETITION_DOES_NOT_ASK("a repeated call is built without a search for its earlier attempt"),
    O15_A_DELETE_IS_STORED_ALONE("a plain delete is acknowledged without a majority"),
    A12_ALONE("an old owner acknowledges, and later deletes, a change that the next one did not store");

    private final String mistake;
    private final @Nullable Subject faultyMachines;

    /** A mistake in core, which the edit with this name plants. */
    Mutant(String mistake) {
        this(mistake, null);
    }

    Mutant(String mistake, @Nullable Subject faultyMachines) {
        this.mistake = mistake;
        this.faultyMachines = faultyMachines;
    }

    String mistake() {
        return mistake;
    }

    /** Datacenters and upgrades only for the mistakes that need them, so that the same seeds keep catching the others. */
    Plan plan(long seed) {
        return switch (this) {
            case O1_CARRIED,
                    O1_EMPTY,
                    O9_THE_PARTNER_TAKES_ANY_OFFER,
                    O13_A_REPETITION_DOES_NOT_ASK,
                    O15_A_DELETE_IS_STORED_ALONE -> PlainWritePlans.plan(seed);
            case O2, O3, O4, O5, O6 -> PlainWritePlans.withRewrites(seed);
            case A11 -> BeforeOffers.of(PlanGenerator.basePlan(seed));
            case ADDRESS_BY_THE_FIRST -> planWhere(seed, cluster -> cluster.has(Fault.Kind.NEW_ADDRESSES));
            case A12_ALONE ->
                planWhere(
                        seed,
                        cluster -> cluster.changes().size() > 2
                                && cluster.setup().log2Slots() > 1
                                && (cluster.has(Fault.Kind.LOSS) || cluster.has(Fault.Kind.WRITES_REFUSED)));
            case A7 ->
                planWhere(
                        seed,
                        cluster -> cluster.setup().n() >= 3
                                && cluster.faults().stream().anyMatch(fault -> fault.kind() == Fault.Kind.WIPED_DISK));
            case I7 ->
                planWhere(
                        seed,
                        cluster -> cluster.setup().n() >= 3 && cluster.setup().repair() == Bucket.Repair.BLOCKING);
            case U1, D3_HALF, D3_FAR -> PlanGenerator.plan(seed);
            default -> PlanGenerator.basePlan(seed);
        };
    }

    /** For a mistake that few plans can show. An unsuitable plan gives way to that of a seed far away. */
    private static Plan planWhere(long seed, Predicate<ClusterSpec> suits) {
        return LongStream.iterate(seed, earlier -> earlier + (1L << 32))
                .limit(1000)
                .mapToObj(PlanGenerator::basePlan)
                .filter(plan -> suits.test(plan.first()))
                .findFirst()
                .orElseThrow();
    }

    RunReport run(Plan plan) {
        return faultyMachines == null ? Mistaken.run(plan, this) : Simulation.run(plan, faultyMachines);
    }
}
