package dev.quorate.sdk.transport;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/** How a client recognises nodes, and how it identifies itself. Any thread may replace the token. */
public final class Credentials {
    private final @Nullable SslContext tls;
    private volatile @Nullable Token token;

    /** @param tls null for plaintext */
    public Credentials(@Nullable ClientTls tls, @Nullable Token token) {
        this.tls = tls == null ? null : tls.context();
        this.token = token;
    }

    public void rotate(Token next) {
        token = next;
    }

    /** Null for plaintext. */
    @Nullable
    SslContext tls() {
        return tls;
    }

    @Nullable
    Token token() {
        return token;
    }

    /** Whether a token may go to this address. */
    public boolean protects(String address) {
        NodeAddress node = NodeAddress.parse(address);
        return tls != null || (node != null && Token.maySendInPlaintext(node.host()));
    }
}
