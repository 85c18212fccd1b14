/** Reads the sources of an import into rows. Nothing here contacts a cluster. */
@NullMarked
package dev.quorate.cli.rows;

import org.jspecify.annotations.NullMarked;
