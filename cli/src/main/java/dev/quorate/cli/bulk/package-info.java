/** Import, export, the deletion of many keys, and the writer that they share with copies and restores. */
@NullMarked
package dev.quorate.cli.bulk;

import org.jspecify.annotations.NullMarked;
