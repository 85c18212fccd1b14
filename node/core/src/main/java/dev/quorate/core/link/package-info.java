/** Replication to linked clusters: sends marked keys, receives records, and compares hash trees for what the marks missed. */
@NullMarked
package dev.quorate.core.link;

import org.jspecify.annotations.NullMarked;
