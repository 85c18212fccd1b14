/** {@code kvctl top}: the load and the problems of a cluster, refreshed in a terminal. */
@NullMarked
package dev.quorate.cli.top;

import org.jspecify.annotations.NullMarked;
