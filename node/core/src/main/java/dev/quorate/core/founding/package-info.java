/**
 * How nodes without a ring agree on the first one: a vote of all seeds, which holds however many of them lose their disks, as long as one keeps its own.
 * The rules are F1 to F4 of rules.md.
 */
@NullMarked
package dev.quorate.core.founding;

import org.jspecify.annotations.NullMarked;
