/** Measures how costs grow with keys, clients, event loops and nodes, and how fast nodes join and leave. */
@NullMarked
package dev.quorate.benchmarks.scaling;

import org.jspecify.annotations.NullMarked;
