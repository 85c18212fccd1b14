/** The clients of a run. Each kind is a {@link Workload}. */
@NullMarked
package dev.quorate.simulation.workload;

import org.jspecify.annotations.NullMarked;
