/** Starts local nodes for one measurement, and reads their metrics, their disk use and the facts of the machine. */
@NullMarked
package dev.quorate.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
