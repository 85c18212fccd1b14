/** Damaged and full disks, and the space that deleted data gives back. */
@NullMarked
package dev.quorate.integration.storage;

import org.jspecify.annotations.NullMarked;
