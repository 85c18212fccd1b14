/** What a call passes before it reaches a service: the port, the connection, the check of rights, and admission. */
@NullMarked
package dev.quorate.server.grpc.calls;

import org.jspecify.annotations.NullMarked;
