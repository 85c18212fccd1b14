/** Import, export, and the deletion of many keys. */
@NullMarked
package dev.quorate.cli.bulk;

import org.jspecify.annotations.NullMarked;
