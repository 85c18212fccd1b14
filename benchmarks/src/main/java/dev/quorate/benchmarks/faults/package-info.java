/** Measures what clients notice when a node fails, slows down or restarts, and when the cluster is overloaded or short of memory. */
@NullMarked
package dev.quorate.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
