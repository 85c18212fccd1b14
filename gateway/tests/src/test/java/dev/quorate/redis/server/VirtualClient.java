package dev.quorate.redis.server;

import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.VirtualSocket;
import dev.quorate.redis.RespClient;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.Bytes;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Redis client on a {@link VirtualSocket}. */
final class VirtualClient extends VirtualSocket {
    VirtualClient(VirtualLoop loop) {
        super(loop);
    }

    /** In one write, as a pipeline. */
    VirtualClient send(String... lines) {
        return sendRaw(
                Stream.of(lines).map(line -> Wire.encoded(Wire.request(line))).collect(Collectors.joining()));
    }

    VirtualClient sendRaw(String bytes) {
        transmit(Bytes.latin1(bytes).array());
        return this;
    }

    /** As {@link #readPieces}. */
    VirtualClient readOnly(long pieces) {
        readPieces(pieces);
        return this;
    }

    /** Of those that were read since the last call. */
    List<String> replies(int count) {
        return new RespClient(new ByteArrayInputStream(takeReceived()), OutputStream.nullOutputStream()).replies(count);
    }

    /** All that were read since the last call. */
    List<String> replies() {
        return RespClient.parseAll(takeReceived());
    }

    /** Sends the commands between the semicolons at once. */
    String lastReply(String pipeline) {
        String[] lines = pipeline.split(";", -1);
        return send(lines).replies(lines.length).get(lines.length - 1);
    }

    String reply() {
        return replies(1).get(0);
    }
}
