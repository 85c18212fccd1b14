package dev.quorate.server.grpc;

import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.server.tls.TransportSecurity;

/**
 * What the listeners, services and connections of one node share. All of it is confined to {@code loop}.
 *
 * @param capacity counts the memory that they hold for clients and peers
 * @param defects takes exceptions that end one call or connection, and not the process
 */
public record ServerContext(
        NettyEventLoop loop,
        Clock clock,
        RandomSource random,
        SocketBuffers buffers,
        Capacity capacity,
        Defects defects,
        Metrics metrics,
        TransportSecurity security) {}
