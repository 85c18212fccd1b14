/** Measures what a feature costs: TLS, the bucket types, transactions, ranges, change feeds and compression. */
@NullMarked
package dev.quorate.benchmarks.features;

import org.jspecify.annotations.NullMarked;
