package dev.quorate.simulation.workload;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/**
 * The line between one client and its cluster, with a speed in each direction and a round trip. The client's connections take turns on it frame by frame,
 * and each keeps the order of its own messages.
 */
public final class ClientLine {
    static final int FRAME_BYTES = 16 << 10;

    public record Speed(long bytesPerSecond, long roundTripNanos) {
        /** Every message arrives at once. */
        static final Speed LOOPBACK = new Speed(0, 0);
    }

    private static final class Message {
        long bytesLeft;
        final Runnable partArrived;
        final Runnable arrived;

        Message(long bytes, Runnable partArrived, Runnable arrived) {
            this.bytesLeft = bytes;
            this.partArrived = partArrived;
            this.arrived = arrived;
        }
    }

    final Direction toNodes = new Direction();
    final Direction toClient = new Direction();
    final Speed speed;

    private final ClientChannel channel;

    ClientLine(Speed speed, ClientChannel channel) {
        this.speed = speed;
        this.channel = channel;
    }

    final class Direction {
        private final Map<Integer, ArrayDeque<Message>> byNode = new TreeMap<>();
        private final ArrayDeque<ArrayDeque<Message>> turns = new ArrayDeque<>();

        /** @param partArrived runs for each frame but the last */
        void carry(int node, long bytes, Runnable partArrived, Runnable arrived) {
            if (speed.equals(Speed.LOOPBACK)) {
                arrived.run();
                return;
            }
            ArrayDeque<Message> connection = byNode.computeIfAbsent(node, first -> new ArrayDeque<>());
            connection.add(new Message(bytes, partArrived, arrived));
            if (connection.size() == 1) {
                turns.add(connection);
                if (turns.size() == 1) {
                    sendFrame();
                }
            }
        }

        private void sendFrame() {
            Message message = turns.element().element();
            long frameBytes = Math.min(message.bytesLeft, FRAME_BYTES);
            channel.after(frameBytes * 1_000_000_000 / speed.bytesPerSecond, () -> {
                ArrayDeque<Message> connection = turns.remove();
                message.bytesLeft -= frameBytes;
                channel.after(speed.roundTripNanos / 2, message.bytesLeft == 0 ? message.arrived : message.partArrived);
                if (message.bytesLeft == 0) {
                    connection.remove();
                }
                if (!connection.isEmpty()) {
                    turns.add(connection);
                }
                if (!turns.isEmpty()) {
                    sendFrame();
                }
            });
        }
    }
}
