package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.Convergence;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real cores on virtual time that a test controls step by step, to repeat failures that were found in
 * other systems. There are no random faults.
 */
final class Story {
    static final String KEY = "test";

    /** The answer to a client. */
    record Reply(
            List<String> values, Bytes context, @Nullable Failure failure) {
        boolean ok() {
            return failure == null;
        }
    }

    private static final long MILLI = 1_000_000;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimMetrics metrics;
    private final int r;
    private final int w;
    private Mode mode = Mode.STRICT;

    private Story(Setup setup, int mostLoops) {
        Fleet fleet = Fleet.of(ClusterSpec.of(setup).withLoops(mostLoops), new Subject());
        this.world = fleet.world();
        this.metrics = fleet.metrics();
        this.r = setup.r();
        this.w = setup.w();
        this.cluster = fleet.first();
        cluster.startAll();
        settle(1_000);
    }

    /** Writes without a context become siblings, so that values are only replaced by writes with a context. */
    static Story of(int nodes, int n, int quorum) {
        return new Story(setup(nodes, n, quorum, 0), 1);
    }

    static Story ofOneNodeWithLoops() {
        return new Story(setup(1, 1, 1, 2), SimLoops.MAX);
    }

    private static Setup setup(int nodes, int n, int quorum, int log2Slots) {
        return new Setup(
                1,
                nodes,
                n,
                quorum,
                quorum,
                log2Slots,
                1,
                1,
                Bucket.BlindWrites.SIBLING,
                MILLI / 2,
                false,
                MILLI,
                0,
                MILLI,
                0,
                0,
                20 * MILLI,
                0.1,
                32,
                3_600_000 * MILLI,
                0,
                false,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                1 << 20,
                nodes);
    }

    /** From now on reads and writes use this mode. */
    Story mode(Mode now) {
        mode = now;
        return this;
    }

    private static Key key() {
        return new Key(1, Bytes.utf8(KEY));
    }

    /** The row of the key, as machine numbers, in preference order. */
    List<Integer> owners() {
        return cluster.owners(key()).stream().map(NodeId::number).toList();
    }

    /** The machines that do not own the key. */
    List<Integer> others() {
        List<Integer> others = new ArrayList<>();
        List<Integer> owners = owners();
        for (int number = 1; cluster.exists(number); number++) {
            if (!owners.contains(number)) {
                others.add(number);
            }
        }
        return others;
    }

    /** Running machines with a record of the key. */
    List<Integer> holders() {
        List<Integer> holders = new ArrayList<>();
        cluster.contents().forEach((number, records) -> {
            if (records.containsKey(cluster.ring().hash(key()).toBytes())) {
                holders.add(number);
            }
        });
        return holders;
    }

    void settle(long millis) {
        world.runUntil(world.now() + millis * MILLI);
    }

    Reply get(int node) {
        return get(node, r);
    }

    Reply get(int node, int quorum) {
        ClientGet get = new ClientGet(
                Bucket.DEFAULT_NAME,
                Bytes.utf8(KEY),
                Consistency.DEFAULT,
                OptionalInt.of(quorum),
                OptionalInt.empty(),
                mode);
        return ask(node, process -> process.core().router().get(get, Duration.ofSeconds(1)));
    }

    /** Without a context. */
    Reply put(int node, String value) {
        return write(node, value, Bytes.EMPTY);
    }

    /** With the context of a read at the same node, as {@code riakc_obj:update_value} does. */
    Reply update(int node, String value) {
        Reply read = get(node);
        return read.ok() ? write(node, value, read.context()) : read;
    }

    Reply delete(int node) {
        Reply read = get(node);
        return read.ok() ? write(node, null, read.context()) : read;
    }

    Reply write(int node, @Nullable String value, Bytes context) {
        ClientWrite write = new ClientWrite(
                Bucket.DEFAULT_NAME,
                Bytes.utf8(KEY),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.of(w),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                mode);
        return ask(node, process -> process.core().router().write(write, Duration.ofSeconds(1)));
    }

    private Reply ask(int node, Function<SimProcess, CompletionStage<Result<ClientAnswer>>> request) {
        SimProcess process = cluster.process(node);
        if (process == null) {
            throw new IllegalStateException("n" + node + " is not running");
        }
        List<Reply> answers = new ArrayList<>();
        process.loop()
                .run(() -> request.apply(process)
                        .whenComplete((result, defect) -> answers.add(result.match(
                                answer -> new Reply(
                                        answer.siblings().stream()
                                                .map(sibling -> sibling.value().utf8())
                                                .sorted()
                                                .toList(),
                                        answer.contextToken(),
                                        null),
                                failure -> new Reply(List.of(), Bytes.EMPTY, failure)))));
        while (answers.isEmpty() && world.step()) {
            // Runs single events until it is answered.
        }
        return answers.get(0);
    }

    void kill(int node) {
        cluster.kill(node);
        settle(200);
    }

    void revive(int node) {
        cluster.revive(node);
        settle(1_000);
    }

    /** The node starts on an empty disk, without its identity file. */
    void wipe(int node) {
        kill(node);
        cluster.wipe(node);
        revive(node);
    }

    /** Cuts or restores the connections between the two sides. */
    void cut(List<Integer> here, List<Integer> there, boolean cut) {
        for (int from : here) {
            for (int to : there) {
                cluster.network().cut(from, to, cut);
                cluster.network().cut(to, from, cut);
            }
        }
        settle(3_000);
    }

    /** Reads of the key on that node return damaged data, or correct data again. */
    void damage(int node, boolean damaged) {
        SimProcess process = cluster.process(node);
        if (process == null) {
            throw new IllegalStateException("n" + node + " is not running");
        }
        if (damaged) {
            process.storage().damage(cluster.ring().hash(key()).toBytes());
        } else {
            process.storage().undamage();
        }
    }

    long boot(int node) {
        SimProcess process = cluster.process(node);
        return process == null ? 0 : process.greetedBoot();
    }

    /** The differences between the running owners. */
    List<Violation> differences() {
        return new Convergence(cluster.contents(), cluster::owners).differences();
    }

    long counted(String name) {
        return metrics.total(name);
    }
}
