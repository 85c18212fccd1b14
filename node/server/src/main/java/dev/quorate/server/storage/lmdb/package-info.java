/** LMDB's main file {@code data.mdb}: its tables, transactions, pages and checksums, and the manifest that lists the runs. */
@NullMarked
package dev.quorate.server.storage.lmdb;

import org.jspecify.annotations.NullMarked;
