/** The services that applications call: operations on keys, as single calls or in streams, and the ring for routing them. */
@NullMarked
package dev.quorate.server.grpc.kv;

import org.jspecify.annotations.NullMarked;
