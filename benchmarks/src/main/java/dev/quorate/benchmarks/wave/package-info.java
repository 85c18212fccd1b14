/** Measurements for autoscaling on a running cluster: a wave of traffic ({@code bench --wave}), and the capacity of a node ({@code bench --capacity}). */
@NullMarked
package dev.quorate.benchmarks.wave;

import org.jspecify.annotations.NullMarked;
