/**
 * {@code kvctl bench}, which measures clusters. Three packages are shared, and each uses only those before it: {@code report} formats figures,
 * {@code load} sends operations, records them in slices of time and orders the turns of a comparison, and {@code cluster} starts nodes.
 *
 * <p>Above them, each command stands with the classes that only it needs in {@code suite}, {@code compare}, {@code faults}, {@code storage},
 * {@code scaling}, {@code features} or {@code wave}. {@code ArchitectureTest} forbids cycles among them.
 *
 * <p>A command is for measurements that users need. One that only developers need is a microbenchmark in {@code micro}, or an integration test.
 */
@NullMarked
package dev.quorate.benchmarks;

import org.jspecify.annotations.NullMarked;
