/** What operators see of a running cluster: the load and problems of its nodes, hot keys, and slow requests. */
@NullMarked
package dev.quorate.server.grpc.monitoring;

import org.jspecify.annotations.NullMarked;
