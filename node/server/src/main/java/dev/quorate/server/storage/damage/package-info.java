/** What a start does about damaged files: it checks {@code data.mdb}, repairs it, and salvages unreadable files if an operator has asked for that. */
@NullMarked
package dev.quorate.server.storage.damage;

import org.jspecify.annotations.NullMarked;
