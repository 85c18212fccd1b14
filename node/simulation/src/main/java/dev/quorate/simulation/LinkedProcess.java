package dev.quorate.simulation;

import dev.quorate.core.NodeCore;
import dev.quorate.core.NodeState;
import dev.quorate.core.ring.RingState;
import java.util.function.Function;

/** One process of a {@link LinkedCluster}. */
final class LinkedProcess implements SimNetwork.Endpoint, CoreProcess {
    private final int machine;
    private final SimEventLoop loop;
    private final SimStorage storage;
    private final NodeCore core;

    LinkedProcess(int machine, SimEventLoop loop, SimStorage storage, Function<LinkedProcess, NodeCore> core) {
        this.machine = machine;
        this.loop = loop;
        this.storage = storage;
        this.core = core.apply(this);
    }

    @Override
    public int machine() {
        return machine;
    }

    @Override
    public SimEventLoop loop() {
        return loop;
    }

    @Override
    public Receiver receiver() {
        return Receiver.of(core.router(loop.current().index()));
    }

    @Override
    public SimStorage storage() {
        return storage;
    }

    @Override
    public NodeCore core() {
        return core;
    }

    RingState ring() {
        return core.whole().ring().state();
    }

    boolean serves() {
        return !loop.dead() && core.state() == NodeState.READY && ring().isActive(identity());
    }
}
