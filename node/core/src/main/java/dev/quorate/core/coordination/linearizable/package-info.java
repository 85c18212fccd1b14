/**
 * Brings the operations of linearizable buckets to one owner, where {@code consensus} decides them, and turns the
 * chosen states into answers.
 */
@NullMarked
package dev.quorate.core.coordination.linearizable;

import org.jspecify.annotations.NullMarked;
