/** Backups, snapshots, restores, imports and copies. */
@NullMarked
package dev.quorate.integration.bulk;

import org.jspecify.annotations.NullMarked;
