/** How a node without a ring founds a cluster or joins one, and how members answer it. */
@NullMarked
package dev.quorate.server.grpc.join;

import org.jspecify.annotations.NullMarked;
