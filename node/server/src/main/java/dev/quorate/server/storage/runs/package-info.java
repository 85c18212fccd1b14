/** The records of a node as immutable sorted runs, each an LMDB environment. */
@NullMarked
package dev.quorate.server.storage.runs;

import org.jspecify.annotations.NullMarked;
