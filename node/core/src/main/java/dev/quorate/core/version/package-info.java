/**
 * Interval dotted version vectors: decides which write supersedes which, and encodes versions.
 *
 * <p>A {@code StoredRecord} is what one node keeps of a key. Its {@code VersionedObject} is the part that replicas exchange: the {@code Sibling}s, each
 * named by a {@code Dot}, and the {@code CausalContext} of all writes that they replaced. {@code VersionRules.merge} joins two objects of any bucket type.
 */
@NullMarked
package dev.quorate.core.version;

import org.jspecify.annotations.NullMarked;
