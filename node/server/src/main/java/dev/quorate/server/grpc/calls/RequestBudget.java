package dev.quorate.server.grpc.calls;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.server.system.SocketBuffers.Pressure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps incomplete requests from using up the direct memory, however many clients send slowly or have frozen. The budget is that of the whole node, and
 * counts buffers, which can be several times the bytes in them. Each event loop applies it to its own connections. Confined to the event loop.
 *
 * <pre>
 * Pressure  What happens, beside all that is above it
 * HIGH      Only a few slow senders are read at a time, so that these complete their requests. After 30 seconds, all are disconnected.
 * SEVERE    The senders that hold most are disconnected.
 * CRITICAL  A large read ends its connection, because one pass of the loop can read more than is left.
 * </pre>
 */
final class RequestBudget {
    static final Duration INTERVAL = Duration.ofMillis(100);

    /** A sender is slow if it holds bytes and completes no request for so many looks. Looks are counted, because a paused process does not look. */
    static final int LOOKS_UNTIL_SLOW = 10;

    static final int LOOKS_UNTIL_DISCONNECTED = (int) ClientConnections.PATIENCE.dividedBy(INTERVAL);

    /** So many slow senders are read in any case. One keeps its turn while it sends, so frozen ones hold up nobody. */
    static final int TURNS = 32;

    /** So many senders go on at one look. Each may have a whole request waiting in the kernel. */
    static final int RESUMED_AT_ONCE = 128;

    /** A sender that is not slow may always hold this. */
    static final int HARMLESS_BYTES = 64 << 10;

    static final int SMALL_READ_BYTES = 1 << 10;

    /** One look disconnects senders until they have given up this part of the memory. */
    private static final int FREED_DIVISOR = 16;

    /** The side of a client's connection that brings its requests. */
    interface Sender {
        /** Read from its socket, and not yet passed on as a request. */
        long heldBytes();

        /** Changes when a request is complete, or the client takes the answers for which its requests wait. */
        long progress();

        /** All that was read from its socket. */
        long readBytes();

        void setReading(boolean reading);

        void disconnect(String why);
    }

    private static final class Account {
        final Sender sender;
        long heldBytes;
        long progress;
        long readBytes;
        int looksWithoutProgress;
        long lastTurn;

        /** Whether it has brought bytes since the last look. */
        boolean sends;

        boolean paused;

        Account(Sender sender) {
            this.sender = sender;
        }

        boolean isSlow() {
            return looksWithoutProgress >= LOOKS_UNTIL_SLOW;
        }
    }

    /** Those that send come first, the oldest of them foremost. The others follow in the order of their last turns. */
    private static final Comparator<Account> BY_TURN = Comparator.comparing((Account account) -> !account.sends)
            .thenComparingLong(account -> account.sends ? -account.looksWithoutProgress : account.lastTurn);

    private final SocketBuffers buffers;
    private final EventLoop loop;
    private final Map<Sender, Account> accounts = new LinkedHashMap<>();
    private long turns;
    private int paused;
    private boolean looking;

    RequestBudget(SocketBuffers buffers, EventLoop loop, Metrics metrics) {
        this.buffers = buffers;
        this.loop = loop;
        metrics.gauge("client_connections_paused", "Slow senders that are not read, for lack of memory", () -> paused);
    }

    void add(Sender sender) {
        accounts.put(sender, new Account(sender));
    }

    void remove(Sender sender) {
        Account account = accounts.remove(sender);
        paused -= account != null && account.paused ? 1 : 0;
    }

    /** Whether these bytes of the sender may be decoded. If not, it has been disconnected. */
    boolean admits(Sender sender, int bytes) {
        if (buffers.pressure() == Pressure.NONE) {
            return true;
        }
        watch();
        if (bytes > SMALL_READ_BYTES
                && buffers.pressure() == Pressure.CRITICAL
                && buffers.measure() == Pressure.CRITICAL) {
            sender.disconnect("direct memory is used up");
            return false;
        }
        return true;
    }

    /** Call now and then, since the clients of another loop may cause the pressure. */
    void watch() {
        if (!looking && buffers.pressure() != Pressure.NONE) {
            looking = true;
            loop.after(INTERVAL, this::look);
        }
    }

    private void look() {
        Pressure pressure = buffers.measure();
        List<Account> holders = holders();
        if (pressure.isAtLeast(Pressure.SEVERE)) {
            disconnectLargest(holders);
        }
        holders.sort(BY_TURN);
        int readAnyway = TURNS;
        int mayResume = pressure == Pressure.NONE ? RESUMED_AT_ONCE : 0;
        for (Account account : holders) {
            if (pressure != Pressure.NONE && account.looksWithoutProgress > LOOKS_UNTIL_DISCONNECTED) {
                account.sender.disconnect("its request is incomplete after " + ClientConnections.PATIENCE.toSeconds()
                        + " s, and direct memory is half used up");
            } else if (!account.isSlow()) {
                setPaused(account, false);
            } else if (readAnyway-- > 0 || (account.paused && mayResume-- > 0)) {
                account.lastTurn = ++turns;
                setPaused(account, false);
            } else if (pressure != Pressure.NONE) {
                setPaused(account, true);
            }
        }
        looking = pressure != Pressure.NONE || paused > 0;
        if (looking) {
            loop.after(INTERVAL, this::look);
        } else {
            accounts.values().forEach(account -> account.looksWithoutProgress = 0);
        }
    }

    /** Brings all accounts up to date, and returns those that hold bytes or are paused. */
    private List<Account> holders() {
        List<Account> holders = new ArrayList<>();
        for (Account account : accounts.values()) {
            long progress = account.sender.progress();
            account.heldBytes = account.sender.heldBytes();
            boolean stuck = account.heldBytes > 0 && progress == account.progress;
            account.looksWithoutProgress = stuck ? account.looksWithoutProgress + 1 : 0;
            account.progress = progress;
            account.sends = account.sender.readBytes() != account.readBytes;
            account.readBytes = account.sender.readBytes();
            if (account.heldBytes > 0 || account.paused) {
                holders.add(account);
            }
        }
        return holders;
    }

    private void disconnectLargest(List<Account> holders) {
        holders.sort(Comparator.comparing((Account account) -> !account.isSlow())
                .thenComparingLong(account -> -account.heldBytes));
        long wantedBytes = buffers.directBytes() / FREED_DIVISOR;
        int count = 0;
        for (Account account : holders) {
            if (wantedBytes <= 0 || (!account.isSlow() && account.heldBytes <= HARMLESS_BYTES)) {
                break;
            }
            wantedBytes -= account.heldBytes;
            count++;
            account.sender.disconnect(account.heldBytes
                    + " bytes of its requests are incomplete or unread, and direct memory is nearly used up");
        }
        holders.subList(0, count).clear();
    }

    private void setPaused(Account account, boolean pauses) {
        if (account.paused != pauses) {
            account.paused = pauses;
            paused += pauses ? 1 : -1;
            account.sender.setReading(!pauses);
        }
    }
}
