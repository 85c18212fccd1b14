/**
 * TLS on the three gRPC ports and towards other nodes: certificates, their reload, and who is at the other end of a connection. A node without {@code tls}
 * loads none of the classes that use TLS.
 */
@NullMarked
package dev.quorate.server.tls;

import org.jspecify.annotations.NullMarked;
