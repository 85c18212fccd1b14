package dev.quorate.simulation.world;

import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.RunLengths;
import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.fields.JsonFieldReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine of a {@link Testbed}, with one process after the other. Messages on their way to a process reach its
 * successor, which has to cope with them.
 */
public abstract class TestNode {
    public final NodeId id;
    public final TestStorage storage;
    /** The decisions of the present process's failure detector. */
    public final List<String> said = new ArrayList<>();

    /** By how much its wall clock is ahead of the testbed's. */
    public Duration clockAhead = Duration.ZERO;

    private final Testbed<?> testbed;
    private final SimRandom random;
    private final SimClock ownClock;
    private final SimMetrics metrics = new SimMetrics();
    private SimDisk identityFile = new SimDisk();
    private SimEventLoop loop;
    private Receiver receiver;
    private boolean up;

    protected TestNode(Testbed<?> testbed, NodeId id) {
        this.testbed = testbed;
        this.id = id;
        this.ownClock = new SimClock(testbed.world, 0, 1);
        this.random = testbed.world.random("machine", id.number());
        this.storage = new TestStorage(testbed.world, id.number());
    }

    /** Builds and starts what a new process runs. */
    protected abstract Receiver run(NodeEnvironment ports);

    /** The random numbers of its processes. */
    protected RandomSource random() {
        return random;
    }

    /** Starts a process with the same disk and the next start number. A running one is killed first. */
    public final void start() {
        startAs(startNo() + 1);
    }

    /** Starts a process with any start number, as an identity file from a backup would. */
    public final void startAs(long startNo) {
        if (loop != null) {
            kill();
        }
        int number = id.number();
        loop = new SimEventLoop(testbed.world, ownClock, number);
        storage.open(loop);
        said.clear();
        identityFile = new SimDisk();
        identityFile.startedAtLeast(startNo);
        SimBoots boots = new SimBoots(testbed.world, loop, identityFile, random, number, bootOf(startNo));
        testbed.nodes().forEach(other -> testbed.network.close(number, other.id.number()));
        reconnect();
        receiver = run(new NodeEnvironment(
                clock,
                loop,
                random(),
                storage,
                new RunLengths(),
                new JsonFieldReader(),
                testbed.network.transportOf(endpoint),
                boots,
                metrics,
                listener));
    }

    /** The boot number with which that start begins. */
    public static long bootOf(long startNo) {
        return startNo << 32 | 1;
    }

    /** The start number in its identity file, from 1. */
    public final long startNo() {
        return identityFile.boot() >>> 32;
    }

    /** Ends the process as a loss of power does: unsynced batches are lost, and connections to it seem to be open. */
    public final void kill() {
        loop.die();
        storage.crash(0);
    }

    /** Ends the process, and the others have no connection to it until it starts again. */
    public final void crash() {
        kill();
        disconnect();
    }

    /** The process runs on, but receives nothing, and the others have no connection to it. */
    public final void disconnect() {
        up = false;
        testbed.updateConnections();
    }

    /** As {@link #disconnect}, and the calls of others to it fail now instead of at their timeouts. */
    public final void breakConnections() {
        testbed.nodes().forEach(other -> testbed.network.breakIfUp(other.id.number(), id.number()));
        disconnect();
    }

    public final void reconnect() {
        up = true;
        testbed.updateConnections();
    }

    /** Whether other nodes can have a connection to it. */
    public final boolean isUp() {
        return up;
    }

    /** Suspends the process as SIGSTOP does: its connections stay open, and it answers nothing. */
    public final void pause() {
        loop.pause();
    }

    /** The process continues with everything that became due meanwhile. */
    public final void resume() {
        loop.resume();
        testbed.passWithoutDelivery(Duration.ZERO);
    }

    /** A hypervisor stops the machine with both its clocks, while that time passes for the others. */
    public final void pauseMachine(Duration time) {
        long nanos = ownClock.nanos();
        pause();
        testbed.pass(time);
        ownClock.continueFrom(nanos);
        resume();
    }

    /** The sum of a counter over all its processes. */
    public final long count(String counter) {
        return metrics.total(counter);
    }

    /** Observes its requests. */
    protected void sent(PeerRequest request) {}

    final SimNetwork.Endpoint endpoint = new SimNetwork.Endpoint() {
        @Override
        public int machine() {
            return id.number();
        }

        @Override
        public SimEventLoop loop() {
            return loop;
        }

        @Override
        public Receiver receiver() {
            return receiver;
        }

        @Override
        public void sent(PeerRequest request) {
            TestNode.this.sent(request);
        }
    };

    private final Clock clock = new Clock() {
        @Override
        public long nanos() {
            return ownClock.nanos();
        }

        @Override
        public long wallMillis() {
            return testbed.clock.wallMillis() + clockAhead.toMillis() - ownClock.stoodStillNanos() / 1_000_000;
        }
    };

    private final MembershipListener listener = new MembershipListener() {
        @Override
        public void accuses(NodeId accused, long heartbeat) {
            said.add("accuses " + accused);
        }

        @Override
        public void judged(NodeId member, Verdict before, Verdict now, List<NodeId> accusers) {
            said.add(member + " " + now);
        }

        @Override
        public void rolledBack(long own, long known) {
            said.add("rolled back");
        }

        @Override
        public void foundShorterLog(NodeId peer, long ownLsn, long knownLsn) {
            said.add("shorter log");
        }
    };
}
