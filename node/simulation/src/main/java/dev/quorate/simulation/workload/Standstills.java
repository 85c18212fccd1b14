package dev.quorate.simulation.workload;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Standstill;
import dev.quorate.simulation.world.SimProcess;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stands for the server's listeners, which refuse a write whose timeout may have passed in a socket (limping.md K10). It watches the loop at which one
 * client's connection ends, from the client's first call to that process on.
 */
final class Standstills {
    private record Watch(SimProcess process, Standstill standstill) {}

    private final Map<Integer, Watch> byMachine = new TreeMap<>();

    /** Call on the loop that reads the request. */
    boolean refuses(SimProcess process, boolean isWrite, Duration timeout) {
        return isWrite && of(process).refusesWrite(timeout);
    }

    /** Call on that loop too. */
    Standstill of(SimProcess process) {
        Watch watch = byMachine.get(process.machine());
        if (watch == null || watch.process != process) {
            NodeContext node = process.shard().replica().node();
            watch = new Watch(process, new Standstill(node.clock(), node.loop(), node.metrics()));
            watch.standstill.watch();
            byMachine.put(process.machine(), watch);
        }
        return watch.standstill;
    }
}
