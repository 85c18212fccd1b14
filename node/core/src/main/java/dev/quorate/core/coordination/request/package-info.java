/**
 * What happens to a client's request before it is coordinated: it is checked against its bucket and the limits, held
 * back while its owners are quiet, and forwarded if this node does not own the key. Answers leave through the same
 * gate, which seals their contexts and decompresses their values.
 */
@NullMarked
package dev.quorate.core.coordination.request;

import org.jspecify.annotations.NullMarked;
