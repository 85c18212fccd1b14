/** Sends operations to a target in a closed or an open loop, and records their throughput, latency and processor time. */
@NullMarked
package dev.quorate.benchmarks.load;

import org.jspecify.annotations.NullMarked;
