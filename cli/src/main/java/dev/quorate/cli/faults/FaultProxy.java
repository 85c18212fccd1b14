package dev.quorate.cli.faults;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Passes the TCP connections between nodes on one machine, and applies a fault to each direction of each pair. A change is in effect when its call returns.
 *
 * <p>Bounded: each connection holds at most a megabyte in each direction. Each link holds at most {@link #MOST_CONNECTIONS} connections and breaks the oldest
 * for a new one, because nodes that connect through a cut leave a connection behind with every attempt.
 */
public final class FaultProxy implements AutoCloseable {
    static final int MOST_CONNECTIONS = 64;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final long PATIENCE_SECONDS = 10;

    private final Selector selector;
    private final SortedMap<Direction, Way> ways = new TreeMap<>();
    private final Map<Link, ServerSocketChannel> listeners = new LinkedHashMap<>();
    private final List<Relay> relays = new ArrayList<>();
    private final Map<Relay, Long> dueNanos = new LinkedHashMap<>();
    private final Queue<Runnable> orders = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final Thread thread = new Thread(this::run, "fault-proxy");
    private final Random turns = new Random(0);
    private volatile boolean closed;
    private volatile @Nullable Throwable defect;

    private FaultProxy(Selector selector) {
        this.selector = selector;
    }

    /** Listens for all links, without faults at first. */
    public static FaultProxy start(Collection<Link> links) throws IOException {
        FaultProxy proxy = new FaultProxy(Selector.open());
        try {
            for (Link link : links) {
                proxy.listen(link);
            }
        } catch (IOException failed) {
            proxy.closeSockets();
            throw failed;
        }
        proxy.thread.setDaemon(true);
        proxy.thread.start();
        return proxy;
    }

    /**
     * Replaces the links with these. The connections of those that stay are not affected.
     *
     * @return what went wrong with each link whose address is taken; the next call tries it again
     */
    public List<String> relink(Collection<Link> links) {
        return ask(() -> {
            for (Link gone : new ArrayList<>(listeners.keySet())) {
                if (!links.contains(gone)) {
                    unlink(gone);
                }
            }
            // The selector frees the addresses of closed listeners only now.
            selector.selectNow();
            List<String> failures = new ArrayList<>();
            for (Link link : links) {
                try {
                    if (!listeners.containsKey(link)) {
                        listen(link);
                    }
                } catch (IOException taken) {
                    failures.add(link.direction() + " cannot listen at " + link.proxied() + ": " + taken.getMessage());
                }
            }
            return failures;
        });
    }

    private void listen(Link link) throws IOException {
        ways.computeIfAbsent(link.direction(), direction -> new Way());
        ways.computeIfAbsent(link.direction().reversed(), direction -> new Way());
        ServerSocketChannel listener = ServerSocketChannel.open();
        try {
            listener.configureBlocking(false);
            listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            listener.bind(link.proxied());
            listener.register(selector, SelectionKey.OP_ACCEPT, link);
        } catch (IOException failed) {
            listener.close();
            throw failed;
        }
        listeners.put(link, listener);
    }

    private void unlink(Link link) throws IOException {
        ServerSocketChannel listener = listeners.remove(link);
        if (listener != null) {
            listener.close();
        }
        for (Relay relay : new ArrayList<>(relays)) {
            if (relay.link().equals(link)) {
                relay.reset();
                forget(relay);
            }
        }
    }

    /** Replaces all present faults with these. */
    public void disturb(Map<Direction, Disturbance> disturbances) {
        order(() -> {
            for (Direction direction : disturbances.keySet()) {
                if (!ways.containsKey(direction)) {
                    throw new IllegalArgumentException(direction + " is not a link of this proxy");
                }
            }
            long nowNanos = System.nanoTime();
            ways.forEach(
                    (direction, way) -> way.become(disturbances.getOrDefault(direction, Disturbance.NONE), nowNanos));
            // A copy, because relays that have ended leave the list.
            new ArrayList<>(relays).forEach(this::advance);
        });
    }

    /** False after {@link #close}, and after a defect has ended the proxy's thread. */
    public boolean isRunning() {
        return thread.isAlive();
    }

    public void heal() {
        disturb(Map.of());
    }

    /** Breaks the open connections between two nodes. The nodes can reconnect at once. */
    public void reset(int one, int other) {
        order(() -> {
            for (Relay relay : new ArrayList<>(relays)) {
                Direction dialled = relay.link().direction();
                if (dialled.equals(new Direction(one, other)) || dialled.equals(new Direction(other, one))) {
                    relay.reset();
                    forget(relay);
                }
            }
        });
    }

    /** The number of connections, with those that wait for the end of a cut. */
    public int connections() {
        return ask(relays::size);
    }

    /** Bytes forwarded so far. */
    public long forwardedBytes(Direction direction) {
        return ask(() -> {
            Way way = ways.get(direction);
            return way == null ? 0 : way.forwardedBytes();
        });
    }

    /** Bytes forwarded so far in all directions. */
    public long forwardedBytes() {
        return ask(() -> ways.values().stream().mapToLong(Way::forwardedBytes).sum());
    }

    private interface Order {
        void carryOut() throws IOException;
    }

    private interface Question<T> {
        T answer() throws IOException;
    }

    private void order(Order order) {
        ask(() -> {
            order.carryOut();
            return true;
        });
    }

    private <T> T ask(Question<T> question) {
        CompletableFuture<T> done = new CompletableFuture<>();
        orders.add(() -> {
            try {
                done.complete(question.answer());
            } catch (IOException | RuntimeException failed) {
                done.completeExceptionally(failed);
            }
        });
        selector.wakeup();
        try {
            return done.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new IllegalStateException("the fault proxy failed: " + failed.getCause(), failed);
        } catch (TimeoutException late) {
            Throwable reason = defect == null ? late : defect;
            throw new IllegalStateException(
                    "the fault proxy does not respond" + (closed ? ": it is closed" : ""), reason);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    private void run() {
        try {
            while (!closed) {
                selector.select(millisUntilNextDue());
                for (Runnable order = orders.poll(); order != null; order = orders.poll()) {
                    order.run();
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.attachment() instanceof Link link) {
                        accept((ServerSocketChannel) key.channel(), link);
                    } else {
                        advance((Relay) key.attachment());
                    }
                }
                selector.selectedKeys().clear();
                advanceDue();
            }
        } catch (IOException | RuntimeException | Error broken) {
            defect = broken;
        } finally {
            closeSockets();
        }
    }

    /** 0 for no limit, as the selector takes it. */
    private long millisUntilNextDue() {
        long nextNanos = Flow.NO_TIME;
        for (long eachNanos : dueNanos.values()) {
            nextNanos = Math.min(nextNanos, eachNanos);
        }
        return nextNanos == Flow.NO_TIME ? 0 : Math.max(1, (nextNanos - System.nanoTime()) / 1_000_000);
    }

    private void advanceDue() {
        long nowNanos = System.nanoTime();
        List<Relay> due = new ArrayList<>();
        dueNanos.forEach((relay, atNanos) -> {
            if (atNanos <= nowNanos) {
                due.add(relay);
            }
        });
        // The first takes all the bandwidth of its direction, so a fixed order would starve the others.
        Collections.shuffle(due, turns);
        due.forEach(this::advance);
    }

    private void accept(ServerSocketChannel listener, Link link) throws IOException {
        SocketChannel accepted = listener.accept();
        if (accepted == null) {
            return;
        }
        Direction direction = link.direction();
        Relay relay;
        try {
            relay = new Relay(link, way(direction), way(direction.reversed()), selector, accepted);
        } catch (IOException brokenAlready) {
            accepted.close();
            return;
        }
        List<Relay> ofLink =
                relays.stream().filter(each -> each.link().equals(link)).toList();
        if (ofLink.size() >= MOST_CONNECTIONS) {
            Relay oldest = ofLink.get(0);
            oldest.reset();
            forget(oldest);
        }
        relays.add(relay);
        advance(relay);
    }

    private Way way(Direction direction) {
        return ways.computeIfAbsent(direction, each -> new Way());
    }

    private void advance(Relay relay) {
        long againNanos;
        try {
            againNanos = relay.advance(buffer, System.nanoTime());
        } catch (IOException unusable) {
            throw new java.io.UncheckedIOException("a connection of " + relay.link(), unusable);
        }
        if (relay.over()) {
            forget(relay);
        } else if (againNanos == Flow.NO_TIME) {
            dueNanos.remove(relay);
        } else {
            dueNanos.put(relay, againNanos);
        }
    }

    private void forget(Relay relay) {
        relays.remove(relay);
        dueNanos.remove(relay);
    }

    /** Breaks all connections and stops. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeSockets() {
        try {
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            selector.close();
        } catch (IOException failed) {
            throw new java.io.UncheckedIOException("cannot close the fault proxy's sockets", failed);
        }
    }
}
