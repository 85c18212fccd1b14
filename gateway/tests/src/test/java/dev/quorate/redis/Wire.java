package dev.quorate.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;

/** Requests and replies as text, with one character for each byte. */
public final class Wire {
    private Wire() {}

    /** The words of a line. */
    public static List<Bytes> request(String line) {
        return Stream.of(line.split(" ", -1)).map(Bytes::latin1).toList();
    }

    public static String encoded(List<Bytes> request) {
        return encoded(new Reply.Array(request.stream().map(Reply::of).toList()), Protocol.RESP2);
    }

    public static String encoded(Reply reply, Protocol protocol) {
        StringBuilder text = new StringBuilder();
        protocol.encode(reply, piece -> text.append(new String(piece, ISO_8859_1)));
        return text.toString();
    }

    /** As {@link RespClient#call} shows it. */
    public static String shown(Reply reply) {
        return RespClient.parse(encoded(reply, Protocol.RESP2)).toString();
    }
}
