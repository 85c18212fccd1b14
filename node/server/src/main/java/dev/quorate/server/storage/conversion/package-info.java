/** The conversion of records from the B-tree of earlier storage formats into sorted runs, while the node serves. */
@NullMarked
package dev.quorate.server.storage.conversion;

import org.jspecify.annotations.NullMarked;
