package dev.quorate.server.metrics;

import dev.quorate.core.node.Loops;
import dev.quorate.core.runtime.EventLoop;
import java.util.List;

/** The metrics of a node with one loop. */
final class OneLoop {
    private OneLoop() {}

    static NodeMetrics of(LoopMetrics metrics, EventLoop loop) {
        return new NodeMetrics(metrics, new Loops(Loops.FIRST, List.of(loop)));
    }
}
