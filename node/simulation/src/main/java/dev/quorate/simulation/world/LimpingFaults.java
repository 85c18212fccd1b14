package dev.quorate.simulation.world;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Faults that leave a machine half alive, in the rhythm of their {@link Limp}. Clients still reach the machine. */
final class LimpingFaults {
    private final int machines;
    private final ChaosCalendar calendar;
    private final FaultyPaths network;
    private final Map<Partition.Cut, Integer> cutsByLink = new LinkedHashMap<>();

    LimpingFaults(int machines, ChaosCalendar calendar, FaultyPaths network) {
        this.machines = machines;
        this.calendar = calendar;
        this.network = network;
    }

    void slowSyncs(SimMachine machine, Limp limp) {
        duringSpells(machine, limp, (process, atEnd) -> {
            process.storage().syncDelay(limp.strengthNanos());
            atEnd.accept(() -> process.storage().syncDelay(0));
        });
    }

    void stallDisk(SimMachine machine, Limp limp) {
        duringSpells(machine, limp, (process, atEnd) -> {
            process.storage().stall(true);
            atEnd.accept(() -> process.storage().stall(false));
        });
    }

    void pauseOften(SimMachine machine, Limp limp) {
        duringSpells(machine, limp, (process, atEnd) -> {
            // The end of this pause must not cut a longer one short.
            List<SimEventLoop> running = process.loop().siblings().stream()
                    .filter(loop -> !loop.paused())
                    .toList();
            running.forEach(SimEventLoop::pause);
            atEnd.accept(() -> running.forEach(SimEventLoop::resume));
        });
    }

    void slowLinks(Limp limp) {
        onLinks(limp, (link, on) -> network.delay(link.from(), link.to(), on ? limp.strengthNanos() : 0));
    }

    void cutFromPeers(Limp limp) {
        onLinks(limp, (link, on) -> {
            // Two machines that are cut off share a link, which works only when both cuts have ended.
            if (cutsByLink.merge(link, on ? 1 : -1, Integer::sum) == 0 || on) {
                network.stall(link.from(), link.to(), on);
            }
        });
    }

    private interface ProcessEffect {
        /** @param atEnd takes the step that ends the effect */
        void begin(SimProcess process, Consumer<Runnable> atEnd);
    }

    private interface LinkEffect {
        void set(Partition.Cut link, boolean on);
    }

    /** Each spell strikes the process that runs at its start. */
    private void duringSpells(SimMachine machine, Limp limp, ProcessEffect effect) {
        for (Limp.Spell spell : limp.spells()) {
            calendar.after(spell.fromNanos(), () -> {
                SimProcess process = machine.process();
                if (process != null) {
                    effect.begin(process, end -> calendar.after(spell.untilNanos() - spell.fromNanos(), end));
                }
            });
        }
    }

    private void onLinks(Limp limp, LinkEffect effect) {
        List<Partition.Cut> links = limp.directions(machines);
        for (Limp.Spell spell : limp.spells()) {
            calendar.after(spell.fromNanos(), () -> links.forEach(link -> effect.set(link, true)));
            calendar.after(spell.untilNanos(), () -> links.forEach(link -> effect.set(link, false)));
        }
    }
}
