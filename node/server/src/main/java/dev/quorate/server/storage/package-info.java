/** The storage of a node. This package has what all its parts share: the settings, the figures for operators, and the directory with its file system. */
@NullMarked
package dev.quorate.server.storage;

import org.jspecify.annotations.NullMarked;
