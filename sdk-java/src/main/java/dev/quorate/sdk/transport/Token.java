package dev.quorate.sdk.transport;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;

/** A user's token. No method returns or prints its text, so that it cannot reach a log. */
public final class Token {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final int MOST_CHARACTERS = 1024;

    private final String header;

    private Token(String header) {
        this.header = header;
    }

    /**
     * Leaves out a byte order mark and surrounding white space, which files have.
     *
     * @throws IllegalArgumentException if the text cannot be a token; the message does not quote it
     */
    public static Token of(String text) {
        String token = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
        if (token.isEmpty() || token.length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException(
                    token.isEmpty()
                            ? "the token is empty"
                            : "the token has " + token.length() + " characters, and no token has more than "
                                    + MOST_CHARACTERS);
        }
        for (int i = 0; i < token.length(); i++) {
            char character = token.charAt(i);
            if (character <= ' ' || character > '~' || character == '"' || character == '\'') {
                throw new IllegalArgumentException("a token is one word, as 'kvctl user add' prints it, but character "
                        + (i + 1) + " is white space, a quotation mark or not ASCII");
            }
        }
        return new Token("Bearer " + token);
    }

    /** Whether a token may go to this host without TLS: only if it does not leave the machine. */
    public static boolean maySendInPlaintext(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    public void addTo(Metadata headers) {
        headers.put(AUTHORIZATION, header);
    }

    @Override
    public String toString() {
        return "token (hidden)";
    }
}
