/** The standard cases of gets and puts: {@code bench suite} relates them to a gRPC echo, and {@code bench versus} to another build. */
@NullMarked
package dev.quorate.benchmarks.suite;

import org.jspecify.annotations.NullMarked;
