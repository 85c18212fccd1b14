/** {@code kvctl index}, and the definitions and builds of indexes for the commands that create, copy and restore buckets. */
@NullMarked
package dev.quorate.cli.index;

import org.jspecify.annotations.NullMarked;
