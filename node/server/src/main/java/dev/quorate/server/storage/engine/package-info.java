/** Joins the commit log, the memory tables and LMDB into the storage that core uses: recovery, writes, flushes and reads. */
@NullMarked
package dev.quorate.server.storage.engine;

import org.jspecify.annotations.NullMarked;
