package dev.quorate.server.tls;

import dev.quorate.certificates.Validity;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.internal.tcnative.SSL;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Takes TLS and plaintext on one port: the first byte of a connection tells them apart. Each handshake uses the certificate of that moment. It needs classes
 * that gRPC calls internal, so {@code TlsNodeTest} must pass after each update of gRPC.
 */
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final int TLS_HANDSHAKE = 22;
    private static final long LINGER_MILLIS = 1000;

    private final Port port;
    private final TransportSecurity security;
    private final CurrentTls tls;

    PortNegotiator(Port port, TransportSecurity security, CurrentTls tls) {
        this.port = port;
        this.security = security;
        this.tls = tls;
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstByte(grpc);
    }

    @Override
    public void close() {}

    /** Replaces itself by gRPC's own handler for TLS or plaintext. gRPC's handshake timeout ends a connection that sends nothing. */
    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpc;
        private boolean refused;

        FirstByte(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            // It would start gRPC's handler, which is not chosen yet.
            if (!(event instanceof ProtocolNegotiationEvent)) {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (refused || !bytes.isReadable()) {
                bytes.release();
                return;
            }
            boolean encrypted = bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE;
            AcceptedConnection connection = new AcceptedConnection(
                    context.channel(),
                    (InetSocketAddress) context.channel().remoteAddress(),
                    port,
                    encrypted ? Caller.WITHOUT_CERTIFICATE : Caller.PLAINTEXT);
            if (!encrypted && !security.takesPlaintext(connection)) {
                bytes.release();
                refuse(context, connection);
                return;
            }
            security.connections().add(connection, context.channel());
            TlsContexts contexts = tls.contexts();
            InternalProtocolNegotiator.ProtocolNegotiator chosen = encrypted
                    ? InternalProtocolNegotiators.serverTls(contexts.listening(port))
                    : InternalProtocolNegotiators.serverPlaintext();
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
            context.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                    InternalProtocolNegotiationEvent.getDefault(),
                    Attributes.newBuilder()
                            .set(AcceptedConnection.KEY, connection)
                            .build()));
            if (encrypted) {
                watchHandshake(context.channel(), connection, contexts);
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        private void watchHandshake(Channel channel, AcceptedConnection connection, TlsContexts contexts) {
            SslHandler handler = channel.pipeline().get(SslHandler.class);
            if (handler.engine() instanceof ReferenceCountedOpenSslEngine engine) {
                // A client that resumed its session would keep showing its old certificate after it has got a new one.
                SSL.setOptions(engine.sslPointer(), SSL.SSL_OP_NO_TICKET);
            }
            var unused = handler.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess()) {
                    identify(Handshakes.chainOf(handler.engine().getSession()), channel, connection, contexts);
                } else if (!Handshakes.isAbandoned(handshake.cause())) {
                    security.refused(
                            connection, "the TLS handshake failed: " + Handshakes.whyRefused(handshake.cause()));
                }
            });
        }

        private void identify(
                List<X509Certificate> chain, Channel channel, AcceptedConnection connection, TlsContexts contexts) {
            if (chain.isEmpty()) {
                return;
            }
            try {
                tls.time().check(port, now -> {
                    Validity validity = contexts.validityOf(chain, port, now);
                    security.connections().identified(connection, contexts.callerOf(chain, port, now), validity, now);
                    ConnectionExpiry.watch(channel, connection, validity.end(), tls);
                });
            } catch (CertificateException invalid) {
                security.refused(connection, "the certificate " + invalid.getMessage());
                connection.close();
            }
        }

        /** Closing at once would reset the connection if more has arrived, and the client would not read the alert. */
        private void refuse(ChannelHandlerContext context, AcceptedConnection connection) {
            refused = true;
            security.refused(connection, security.whyNoPlaintext());
            var unused = context.writeAndFlush(
                            Unpooled.wrappedBuffer(HexFormat.of().parseHex(Handshakes.ALERT_HEX)))
                    .addListener(written -> {
                        var ignored = ((DuplexChannel) context.channel()).shutdownOutput();
                    });
            var closing = context.executor().schedule(connection::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
            unused = context.channel().closeFuture().addListener(closed -> closing.cancel(false));
        }
    }
}
