/** The memory tables, which hold recent writes until they are flushed, and the checkpoints at which all event loops freeze them. */
@NullMarked
package dev.quorate.server.storage.memtable;

import org.jspecify.annotations.NullMarked;
