/**
 * A node as the coordinator of its clients' operations. {@link dev.quorate.core.coordination.Coordinator} takes each
 * request, decides which node coordinates it, and hands it to the package for its kind.
 *
 * <p>Each of these packages uses only those named before it: {@code quorum}, {@code request}, {@code read},
 * {@code write}, {@code linearizable}, {@code scan}, {@code query} and {@code feed}.
 */
@NullMarked
package dev.quorate.core.coordination;

import org.jspecify.annotations.NullMarked;
