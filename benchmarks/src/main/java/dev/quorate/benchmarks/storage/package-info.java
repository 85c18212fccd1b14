/** Measures the storage of one node: the speed of filling it, reads from disk, and the bytes that it writes and keeps. */
@NullMarked
package dev.quorate.benchmarks.storage;

import org.jspecify.annotations.NullMarked;
