/** Whether a starting node has time to warm up, and the client with which it does so. */
@NullMarked
package dev.quorate.server.grpc.warmup;

import org.jspecify.annotations.NullMarked;
