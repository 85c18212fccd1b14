/**
 * What all gRPC services share: statuses, answers, and conversions of plain values. The services are in the packages below, by who calls them. No
 * other package of the server uses generated protobuf types.
 */
@NullMarked
package dev.quorate.server.grpc;

import org.jspecify.annotations.NullMarked;
