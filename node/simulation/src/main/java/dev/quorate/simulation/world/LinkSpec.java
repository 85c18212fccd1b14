package dev.quorate.simulation.world;

/**
 * How the clusters of a run are linked.
 *
 * @param linkedFirst whether the workloads wait for the links; otherwise operators add them under faults
 * @param marksAlone whether comparisons are blocked until marks have brought every write, since they would hide a lost mark
 * @param latencyNanos the shortest time of a message between two clusters
 * @param mishaps the share of those messages that is lost, and also the share that arrives twice
 */
public record LinkSpec(Shape shape, boolean linkedFirst, boolean marksAlone, long latencyNanos, double mishaps) {
    /** Which clusters have a link. */
    public enum Shape {
        MESH,
        /** Only clusters with adjacent numbers are linked, so three of them collect nothing. */
        CHAIN,
        /** The missing links are added after healing, so that collection can end. */
        CHAIN_THEN_MESH;

        public boolean links(int here, int there, boolean healed) {
            boolean mesh = this == MESH || this == CHAIN_THEN_MESH && healed;
            return mesh ? here != there : Math.abs(here - there) == 1;
        }
    }

    /** For a run with one cluster. */
    public static final LinkSpec NONE = new LinkSpec(Shape.MESH, false, false, 0, 0);
}
