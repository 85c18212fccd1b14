/** Disk space: when puts are refused for lack of it, the reserve for deletes, and the compactions that return it. */
@NullMarked
package dev.quorate.server.storage.space;

import org.jspecify.annotations.NullMarked;
