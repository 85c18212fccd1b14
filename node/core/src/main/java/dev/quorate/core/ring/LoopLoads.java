package dev.quorate.core.ring;

import java.util.Arrays;

/**
 * Measures how unevenly the slots of each node fall on its event loops. The ring does not say how many loops a node has, and a restart can change that. So the
 * imbalance of a node is the sum of the squared slot counts of its loops, added up over all numbers of loops. It is least if all counts are equal.
 */
final class LoopLoads {
    /** One more than a node can have. */
    private static final int MAX_LOOPS = 16;

    /** The loops divide the ring in whole cells, of which there are at most 1024 (see {@link ShardRange}). */
    private final int slotsPerCellLog2;

    private final int cells;
    /** By number of loops, the first cell of each loop, and then the number of cells. */
    private final int[][] borders;
    /** By cell, its loop for each number of loops. */
    private final byte[][] loopsOfCell;
    /** By node and cell, the node's slots in the loop of that cell, added up over all numbers of loops. */
    private final int[][] loads;

    LoopLoads(int[][] rows, int nodes) {
        int log2Slots = Integer.numberOfTrailingZeros(rows.length);
        int bits = Math.min(ShardRange.MAX_BITS, log2Slots);
        this.slotsPerCellLog2 = log2Slots - bits;
        this.cells = 1 << bits;
        this.borders = new int[Math.min(MAX_LOOPS, cells) + 1][];
        this.loopsOfCell = new byte[cells][borders.length];
        for (int loops = 2; loops < borders.length; loops++) {
            borders[loops] = new int[loops + 1];
            for (int loop = 0; loop < loops; loop++) {
                borders[loops][loop + 1] = new ShardRange(loop, loops, bits).endSlot(bits);
                for (int cell = borders[loops][loop]; cell < borders[loops][loop + 1]; cell++) {
                    loopsOfCell[cell][loops] = (byte) loop;
                }
            }
        }
        this.loads = new int[nodes][cells];
        for (int slot = 0; slot < rows.length; slot++) {
            for (int owner : rows[slot]) {
                loads[owner][cellOf(slot)]++;
            }
        }
        Arrays.setAll(loads, node -> loadsOf(loads[node]));
    }

    private int[] loadsOf(int[] slotsByCell) {
        int[] before = new int[cells + 1];
        for (int cell = 0; cell < cells; cell++) {
            before[cell + 1] = before[cell] + slotsByCell[cell];
        }
        int[] steps = new int[cells + 1];
        for (int loops = 2; loops < borders.length; loops++) {
            for (int loop = 0; loop < loops; loop++) {
                int first = borders[loops][loop];
                int end = borders[loops][loop + 1];
                int load = before[end] - before[first];
                steps[first] += load;
                steps[end] -= load;
            }
        }
        for (int cell = 1; cell < cells; cell++) {
            steps[cell] += steps[cell - 1];
        }
        return steps;
    }

    /**
     * Half of the amount by which their imbalance falls if two nodes trade slots.
     *
     * @param toBeat a result of at most this may be inexact, which saves most of the work
     */
    int gainOfTrade(int node, int slot, int other, int otherSlot, int toBeat) {
        int cell = cellOf(slot);
        int otherCell = cellOf(otherSlot);
        int gain = loads[node][cell] - loads[node][otherCell] + loads[other][otherCell] - loads[other][cell];
        // Wherever the slots are in different loops, each node's own slot is part of the difference, and gains nothing.
        for (int loops = borders.length - 1; loops >= 2 && gain > toBeat; loops--) {
            if (loopsOfCell[cell][loops] != loopsOfCell[otherCell][loops]) {
                gain -= 2;
            }
        }
        return gain;
    }

    void trade(int node, int slot, int other, int otherSlot) {
        shift(slot, loads[node], loads[other]);
        shift(otherSlot, loads[other], loads[node]);
    }

    private void shift(int slot, int[] giver, int[] receiver) {
        byte[] loopOf = loopsOfCell[cellOf(slot)];
        for (int loops = 2; loops < borders.length; loops++) {
            int end = borders[loops][loopOf[loops] + 1];
            for (int cell = borders[loops][loopOf[loops]]; cell < end; cell++) {
                giver[cell]--;
                receiver[cell]++;
            }
        }
    }

    private int cellOf(int slot) {
        return slot >>> slotsPerCellLog2;
    }
}
