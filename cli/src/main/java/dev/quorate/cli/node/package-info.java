/** The commands for the storage of single nodes. */
@NullMarked
package dev.quorate.cli.node;

import org.jspecify.annotations.NullMarked;
