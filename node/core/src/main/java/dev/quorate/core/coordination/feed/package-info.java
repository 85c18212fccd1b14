/**
 * Coordinates the calls of a change feed: collects the changed keys from all members, and finds the state to deliver
 * for each key.
 */
@NullMarked
package dev.quorate.core.coordination.feed;

import org.jspecify.annotations.NullMarked;
