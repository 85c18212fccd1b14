package dev.quorate.simulation.check;

import dev.quorate.core.peer.PeerRequest;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Says until when a cluster owes its clients every write that a majority has acknowledged, although disks were emptied or have gone back. That ends when
 * too many machines have lost a disk, or when a node uses an older one that no peer has exposed (rules.md A24, A25).
 */
final class LostDisks {
    private final SortedSet<Integer> machines = new TreeSet<>();
    private final SortedSet<Integer> unaware = new TreeSet<>();
    private boolean servedUnaware;

    /** @param recovers whether the node knows from its start that it may lack data */
    void replaced(int machine, boolean recovers) {
        machines.add(machine);
        if (recovers) {
            unaware.remove(machine);
        } else {
            unaware.add(machine);
        }
    }

    /** The node has found out that its disk is an older copy. */
    void exposed(int machine) {
        unaware.remove(machine);
    }

    /** The node sends this request, or has carried it out. */
    void handles(int machine, PeerRequest request) {
        servedUnaware |= unaware.contains(machine)
                && (request instanceof PeerRequest.Keyed
                        || request instanceof PeerRequest.ScanPage
                        || request instanceof PeerRequest.ScanSlots
                        || request instanceof PeerRequest.StoreRecords);
    }

    /** @param bearable how many machines may lose their disks */
    boolean keepWrites(int bearable) {
        return !servedUnaware && machines.size() <= bearable;
    }
}
