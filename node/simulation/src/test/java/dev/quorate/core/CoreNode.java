package dev.quorate.core;

import dev.quorate.core.membership.Electorate;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.OwnClocks;
import dev.quorate.simulation.world.Receiver;
import dev.quorate.simulation.world.TestNode;
import dev.quorate.simulation.world.Testbed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node that runs all of core. The test takes the place of the voters: it commits rings, and says when a node learns of them. */
public abstract class CoreNode extends TestNode {
    /** The hash seed and the cluster key. */
    static final Bytes SECRET = Bytes.owning(new byte[16]);

    /** What an acceptor stores when it knows that it has never voted: no ballot, and no mark of a lost memory. */
    private static final Bytes NEVER_VOTED = Bytes.owning(new byte[17]);

    /** Of the present process. */
    public Capacity capacity;

    /** The ring that it adopted last, with which its next process starts. */
    RingState ring;

    /** By which its next process finds the time. Most tests are about the rules that bear clocks which differ. */
    Electorate electorate = new OwnClocks();

    private final RingState firstRing;
    private NodeCore core;
    private CompletableFuture<Void> started;

    CoreNode(Testbed<?> testbed, NodeId id, RingState ring) {
        super(testbed, id);
        this.ring = ring;
        this.firstRing = ring;
        // Otherwise the voters of a new cluster would recall their votes from each other before a test has begun.
        storage.preset(Table.META, Bytes.utf8("ring-promised"), NEVER_VOTED);
    }

    /** Its next process starts with an empty disk and the first ring. */
    final void wipe() {
        storage.clear();
        ring = firstRing;
    }

    abstract NodeConfig config();

    /** The voters, as a new process reaches them. */
    abstract TestRegister register(NodeServices whole);

    @Override
    protected final Receiver run(NodeEnvironment ports) {
        capacity = ports.capacity();
        core = new NodeCore(config(), NodeAssembly.of(config(), List.of(ports), electorate, this::register));
        core.whole().ring().onChange((before, now) -> ring = now);
        started = core.start().toCompletableFuture();
        return Receiver.of(core.router());
    }

    public final NodeCore core() {
        return core;
    }

    /** Ends the process in good order, as a signal to a server does. */
    public final void stop() {
        core.drain();
        disconnect();
        core.shard().collector().stop();
        storage.sync();
        kill();
    }

    /** Whether the present process has read its disk. */
    public final boolean hasStarted() {
        return started.isDone() && !started.isCompletedExceptionally();
    }

    /** Adopts a ring if it is later than its own. */
    final void adopt(RingState committed) {
        core.whole().ring().adopt(committed);
    }

    /** Members on a host and in a rack of their own, numbered from 1. */
    static List<Member> members(int count) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            members.add(new Member(new NodeId(i), 1.0, "dc1", "r" + i, "h" + i));
        }
        return members;
    }
}
