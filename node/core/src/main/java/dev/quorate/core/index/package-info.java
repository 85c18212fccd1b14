/** Secondary indexes. */
@NullMarked
package dev.quorate.core.index;

import org.jspecify.annotations.NullMarked;
