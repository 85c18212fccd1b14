package dev.quorate.simulation.world;

/**
 * The replicas with which a cluster begins. If they are fewer than the N of its {@link Setup}, a workload has to raise them to that.
 *
 * @param ring the width of the rows
 * @param defaultBucket N of the default bucket; R and W are majorities if that is below the setup's N
 */
public record FirstReplicas(int ring, int defaultBucket) {}
