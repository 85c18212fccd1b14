/** The thread and sockets of a gateway, with its TLS, memory, log, readiness and metrics. A {@link dev.quorate.gateway.server.Frontend} adds the protocol. */
package dev.quorate.gateway.server;
