/** Removes the records of dropped buckets. Each node does that alone, since no value of such a bucket can return. */
@NullMarked
package dev.quorate.core.sweep;

import org.jspecify.annotations.NullMarked;
