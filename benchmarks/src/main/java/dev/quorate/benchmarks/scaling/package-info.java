/** Measures how costs grow with keys, clients, event loops and nodes, how fast nodes join and leave, and how long snapshots, restores and repairs take. */
@NullMarked
package dev.quorate.benchmarks.scaling;

import org.jspecify.annotations.NullMarked;
