package dev.quorate.dynamodb.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.gateway.server.ClientSocket;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/** The JSON of an answer in buffers of the socket, outside the heap. Its owner must send its pieces or release them. */
final class Answer extends OutputStream {
    static final int OK = 200;

    private final ByteBufAllocator buffers;
    private final int status;
    private final List<ByteBuf> pieces = new ArrayList<>(2);
    private final CRC32 checksum = new CRC32();
    private long bodyBytes;

    private Answer(ByteBufAllocator buffers, int status) {
        this.buffers = buffers;
        this.status = status;
    }

    static Answer of(ByteBufAllocator buffers, int status, Json.Content content) {
        Answer answer = new Answer(buffers, status);
        try {
            Json.write(answer, content);
            return answer;
        } catch (RuntimeException | OutOfMemoryError failure) {
            answer.releaseBody();
            throw failure;
        }
    }

    static Answer of(ByteBufAllocator buffers, DynamoException error) {
        return of(buffers, error.type().status(), error.body());
    }

    long bodyBytes() {
        return bodyBytes;
    }

    /** For an answer that is not sent, or is sent to HEAD. */
    void releaseBody() {
        pieces.forEach(ByteBuf::release);
        pieces.clear();
    }

    /** The head, and then the body. */
    List<ByteBuf> toPieces(Services services, boolean keepsAlive) {
        String reason = switch (status) {
            case OK -> "OK";
            case 413 -> "Request Entity Too Large";
            case 500 -> "Internal Server Error";
            default -> "Bad Request";
        };
        String head = "HTTP/1.1 " + status + " " + reason
                + "\r\nServer: Quorate\r\nDate: " + services.date()
                + "\r\nContent-Type: application/x-amz-json-1.0\r\nContent-Length: " + bodyBytes
                + "\r\nConnection: " + (keepsAlive ? "keep-alive" : "close")
                + "\r\nx-amzn-RequestId: " + services.count(status)
                + "\r\nx-amz-crc32: " + checksum.getValue()
                + "\r\n\r\n";
        pieces.add(0, buffers.ioBuffer(head.length()).writeBytes(head.getBytes(US_ASCII)));
        return pieces;
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        checksum.update(bytes, offset, length);
        bodyBytes += length;
        for (int done = 0; done < length; ) {
            if (pieces.isEmpty() || pieces.get(pieces.size() - 1).maxWritableBytes() == 0) {
                int firstBytes = pieces.isEmpty()
                        ? Math.min(length + Long.BYTES, ClientSocket.PIECE_BYTES)
                        : ClientSocket.PIECE_BYTES;
                pieces.add(buffers.ioBuffer(firstBytes, ClientSocket.PIECE_BYTES));
            }
            ByteBuf piece = pieces.get(pieces.size() - 1);
            int count = Math.min(length - done, piece.maxWritableBytes());
            piece.writeBytes(bytes, offset + done, count);
            done += count;
        }
    }
}
