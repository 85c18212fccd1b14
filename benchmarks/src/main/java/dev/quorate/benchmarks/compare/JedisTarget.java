package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.load.Target;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.BuilderFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.KeyValue;

/**
 * The primary of Valkey, or gateways of Quorate, through Jedis. In Valkey, a write succeeds when {@code WAITAOF 1 1}, sent in the same round trip, confirms
 * that the primary and a replica have synced it. Jedis blocks, so each connection has a thread, which also runs its completions.
 */
final class JedisTarget implements Target {
    /** No closed loop has more users. */
    private static final int MOST_WAITING = 10_000;

    @SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
    private record Request(Operation operation, byte[] key, Completion completion) {}

    /** The command that a put is sent as. */
    interface Put {
        Response<?> send(Pipeline pipeline, byte[] key);

        static Put set(UnaryOperator<byte[]> values) {
            return (pipeline, key) -> pipeline.set(key, values.apply(key));
        }
    }

    private enum Mode {
        VALKEY_POOLED,
        VALKEY_BATCHED,
        /** A gateway answers a write only when it is synced. */
        GATEWAYS
    }

    private final Duration timeout;
    private final Put put;
    private final boolean batched;
    private final boolean asksForSync;
    private final BlockingQueue<Request> writes = new LinkedBlockingQueue<>(MOST_WAITING);
    private final BlockingQueue<Request> reads;
    private final List<Sender> senders = new ArrayList<>();

    private JedisTarget(Mode mode, Duration timeout, Put put) {
        this.timeout = timeout;
        this.put = put;
        this.batched = mode == Mode.VALKEY_BATCHED;
        this.asksForSync = mode != Mode.GATEWAYS;
        this.reads = batched ? new LinkedBlockingQueue<>(MOST_WAITING) : writes;
    }

    /** A connection for each operation in flight, as in a program whose threads share a pool. */
    static JedisTarget pooled(
            InetSocketAddress primary, Duration timeout, UnaryOperator<byte[]> values, int connections) {
        JedisTarget target = new JedisTarget(Mode.VALKEY_POOLED, timeout, Put.set(values));
        Collections.nCopies(connections, target.writes).forEach(queue -> target.addSender(queue, primary));
        return target;
    }

    /** Sends all waiting operations as one pipeline, with one WAITAOF. That blocks its connection, so reads have another. */
    static JedisTarget batched(InetSocketAddress primary, Duration timeout, UnaryOperator<byte[]> values) {
        JedisTarget target = new JedisTarget(Mode.VALKEY_BATCHED, timeout, Put.set(values));
        List.of(target.reads, target.writes).forEach(queue -> target.addSender(queue, primary));
        return target;
    }

    /** As {@link #pooled}, with the connections spread evenly over the gateways. */
    static JedisTarget ofGateways(List<InetSocketAddress> gateways, Duration timeout, Put put, int connections) {
        JedisTarget target = new JedisTarget(Mode.GATEWAYS, timeout, put);
        for (int i = 0; i < connections; i++) {
            target.addSender(target.writes, gateways.get(i % gateways.size()));
        }
        return target;
    }

    static Jedis connect(InetSocketAddress address, Duration timeout) {
        return new Jedis(address.getAddress().getHostAddress(), address.getPort(), (int)
                Math.min(Integer.MAX_VALUE, timeout.toMillis()));
    }

    private void addSender(BlockingQueue<Request> queue, InetSocketAddress server) {
        Sender sender = new Sender(queue, server);
        senders.add(sender);
        sender.setDaemon(true);
        sender.start();
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        Request request = new Request(operation, key, completion);
        // A user stays on its thread. A change of thread for each operation would be a cost that no program with Jedis
        // has.
        if (!batched && Thread.currentThread() instanceof Sender sender && sender.next.isEmpty()) {
            sender.next.add(request);
        } else if (!(operation == Operation.GET ? reads : writes).offer(request)) {
            completion.completed("CLIENT_FULL");
        }
    }

    @Override
    public void close() {
        senders.forEach(Thread::interrupt);
    }

    /** One connection. Only its own thread uses its fields. */
    private final class Sender extends Thread {
        private final BlockingQueue<Request> queue;
        private final InetSocketAddress server;
        private final List<Request> next = new ArrayList<>();
        private @Nullable Jedis jedis;

        Sender(BlockingQueue<Request> queue, InetSocketAddress server) {
            super("bench-jedis");
            this.server = server;
            this.queue = queue;
        }

        @Override
        public void run() {
            try {
                while (!isInterrupted()) {
                    List<Request> requests = take();
                    List<@Nullable String> failures = exchange(requests);
                    for (int i = 0; i < requests.size(); i++) {
                        requests.get(i).completion.completed(failures.get(i));
                    }
                }
            } catch (InterruptedException closed) {
                interrupt();
            } finally {
                disconnect();
            }
        }

        private List<Request> take() throws InterruptedException {
            if (next.isEmpty()) {
                next.add(queue.take());
            }
            if (batched) {
                queue.drainTo(next);
            }
            List<Request> requests = List.copyOf(next);
            next.clear();
            return requests;
        }

        /** Returns the failure of each request, or null for it. The requests are all reads or all writes. */
        private List<@Nullable String> exchange(List<Request> requests) {
            try {
                if (jedis == null) {
                    // Longer than that of WAITAOF, whose answer says more than a timeout of the socket.
                    jedis = connect(server, timeout.plusSeconds(30));
                }
                Pipeline pipeline = jedis.pipelined();
                List<Response<?>> answers = new ArrayList<>(requests.size());
                requests.forEach(request -> answers.add(send(pipeline, request)));
                boolean durable = finish(pipeline, jedis.getConnection(), requests.get(0).operation);
                List<@Nullable String> failures = new ArrayList<>(requests.size());
                answers.forEach(
                        answer -> failures.add(answer.get() == null ? "MISSING" : durable ? null : "NOT_SYNCED"));
                return failures;
            } catch (JedisException failure) {
                disconnect();
                return Collections.nCopies(requests.size(), failure.getClass().getSimpleName());
            }
        }

        /** Sends the pipeline and reads its answers. Returns false if writes were not synced in time. */
        private boolean finish(Pipeline pipeline, Connection connection, Operation operation) {
            if (!asksForSync || operation == Operation.GET) {
                pipeline.sync();
                return true;
            }
            KeyValue<Long, Long> synced = batched ? syncBatch(pipeline, connection) : sync(pipeline);
            return synced.getKey() >= 1 && synced.getValue() >= 1;
        }

        /** Sends the writes, and returns how many primaries and replicas have synced them. */
        private KeyValue<Long, Long> sync(Pipeline writes) {
            Response<KeyValue<Long, Long>> synced = writes.waitAOF(1, 1, timeout.toMillis());
            writes.sync();
            return synced.get();
        }

        /**
         * The same without other writers, where WAITAOF alone takes up to a second. After WAIT, it asks replicas that already have the writes.
         *
         * <p>Valkey 9.1 never runs a command of which it has read one part before a blocking command, and the rest while that blocks (its pull request 4531).
         * So WAITAOF leaves by itself, once the writes are answered. That costs no round trip, since WAIT is under way meanwhile.
         */
        private KeyValue<Long, Long> syncBatch(Pipeline writes, Connection connection) {
            String millis = Long.toString(timeout.toMillis());
            connection.sendCommand(Protocol.Command.WAIT, "1", millis);
            writes.sync();
            connection.sendCommand(Protocol.Command.WAITAOF, "1", "1", millis);
            connection.getIntegerReply();
            return BuilderFactory.LONG_LONG_PAIR.build(connection.getOne());
        }

        private Response<?> send(Pipeline pipeline, Request request) {
            byte[] key = request.key;
            return switch (request.operation) {
                case GET -> pipeline.get(key);
                case PUT -> put.send(pipeline, key);
                case DELETE -> pipeline.del(key);
            };
        }

        private void disconnect() {
            try {
                if (jedis != null) {
                    jedis.close();
                }
            } catch (JedisException broken) {
                // It could not flush, and has closed its socket nevertheless.
            }
            jedis = null;
        }
    }
}
