/** Runs Valkey, etcd and Cassandra beside Quorate under the same workloads, for {@code bench compare} and {@code bench cassandra}. */
@NullMarked
package dev.quorate.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
