package dev.quorate.simulation.world;

import java.util.ArrayList;
import java.util.List;

/** The directions between machines that a fault cuts. */
final class Partition {
    /** Messages from {@code from} do not reach {@code to}. */
    record Cut(int from, int to) {}

    private interface Separates {
        boolean cuts(int from, int to);
    }

    private Partition() {}

    /** Both directions between the fault's machines and the others. */
    static List<Cut> halves(Fault fault, int machines) {
        return cuts(machines, (from, to) -> onSide(fault, from) != onSide(fault, to));
    }

    /** Only messages from the fault's machines to the others. */
    static List<Cut> oneWay(Fault fault, int machines) {
        return cuts(machines, (from, to) -> onSide(fault, from) && !onSide(fault, to));
    }

    /** As {@link #halves}, but the fault's first machine can reach both sides. */
    static List<Cut> bridge(Fault fault, int machines) {
        int bridge = fault.machine();
        return cuts(machines, (from, to) -> from != bridge && to != bridge && inMask(fault, from) != inMask(fault, to));
    }

    /**
     * All directions except between neighbours in an order of the machines; on a small or odd ring, only messages from
     * the one before arrive.
     */
    static List<Cut> ring(Fault fault, int machines) {
        List<Integer> order = shuffled(fault, machines);
        boolean oneWay = machines <= 3 || fault.pick() % 2 == 1;
        return cuts(machines, (from, to) -> {
            int apart = Math.floorMod(order.indexOf(to) - order.indexOf(from), machines);
            return apart != 1 && (oneWay || apart != machines - 1);
        });
    }

    /** All directions from or to one of these machines. */
    static List<Cut> around(List<Integer> victims, int machines) {
        return cuts(machines, (from, to) -> victims.contains(from) || victims.contains(to));
    }

    /** Both directions between these machines and the others. */
    static List<Cut> between(List<Integer> side, int machines) {
        return cuts(machines, (from, to) -> side.contains(from) != side.contains(to));
    }

    /** All machines, in an order that depends on the fault. */
    static List<Integer> shuffled(Fault fault, int machines) {
        SimRandom random = new SimRandom(fault.pick());
        List<Integer> order = new ArrayList<>();
        for (int machine = 1; machine <= machines; machine++) {
            order.add(random.nextInt(order.size() + 1), machine);
        }
        return order;
    }

    private static List<Cut> cuts(int machines, Separates separates) {
        List<Cut> cuts = new ArrayList<>();
        for (int from = 1; from <= machines; from++) {
            for (int to = 1; to <= machines; to++) {
                if (from != to && separates.cuts(from, to)) {
                    cuts.add(new Cut(from, to));
                }
            }
        }
        return cuts;
    }

    private static boolean onSide(Fault fault, int machine) {
        return machine == fault.machine() || inMask(fault, machine) && machine != fault.other();
    }

    private static boolean inMask(Fault fault, int machine) {
        return (fault.side() >> (machine - 1) & 1) == 1;
    }
}
