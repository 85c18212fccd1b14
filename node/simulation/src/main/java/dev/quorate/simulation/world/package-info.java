/** Clusters of real cores on virtual time: machines, disks, networks, faults and operators. Nothing here judges a run. */
@NullMarked
package dev.quorate.simulation.world;

import org.jspecify.annotations.NullMarked;
