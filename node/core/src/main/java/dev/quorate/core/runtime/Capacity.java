package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;

/**
 * Limits the work that a node accepts at one time: operations of clients under way, and bytes that it holds for clients
 * and peers. Requests count from their arrival to their answer, values from the moment they were read until the
 * receiver's socket has taken them. Only this class decides whether the node has room for another request; {@link ClientTurns} shares out its time. Confined
 * to the event loop.
 */
public final class Capacity {
    /** The default limit. */
    public static final int DEFAULT_OPERATIONS = 16_384;

    public static final long DEFAULT_BYTES = 64L << 20;

    private final Punctuality punctuality = new Punctuality();

    /** Kept here, since the queues of the server write it and the throttle of core reads it. */
    final QueueWaits queueWaits = new QueueWaits();

    /** Kept here, since core sets it and the queues of the server read it. */
    boolean transactionsPaused;

    private static final int PEER_SHARE = 2;
    private static final int ARRIVING_SHARE = 2;
    /** Answers under way to a client that reads them: normal in almost every pass of the loop. */
    private static final long USUALLY_OWED_BYTES = 256 << 10;

    private final int maxOperations;
    private final long maxBytes;
    private int operations;
    private long bytes;
    private long peerBytes;
    private long arrivingBytes;
    private long multiBytes;

    public Capacity(int maxOperations, long maxBytes, Metrics metrics) {
        Check.argument(maxOperations >= 0, "maxOperations %d is negative", maxOperations);
        Check.argument(maxBytes >= 0, "maxBytes %d is negative", maxBytes);
        this.maxOperations = maxOperations;
        this.maxBytes = maxBytes;
        metrics.gauge("operations_in_flight", "Current client operations", () -> operations);
        metrics.gauge("admission_operations", "Current client operations", () -> operations);
        metrics.gauge("admission_bytes", "Bytes of current requests and unread answers", () -> bytes);
        metrics.gauge("peer_answer_bytes", "Bytes of unsent answers", () -> peerBytes);
        metrics.gauge("admission_arriving_bytes", "Bytes of incomplete and waiting requests", () -> arrivingBytes);
        metrics.gauge("admission_limit_bytes", "Bytes above which requests are refused", () -> maxBytes);
    }

    /** Whether there is no room for another request of any client. */
    public boolean isExhausted() {
        return hasAllOperations() || bytes >= maxBytes;
    }

    /** Whether as many operations are under way as may be. */
    public boolean hasAllOperations() {
        return operations >= maxOperations;
    }

    /**
     * Whether there is no room for another request of a client that has not received so many bytes of answers. A client
     * may have at most half of what is left for all others: one that reads no answers gets a third of the memory, two
     * get a quarter each, and there is always something left for the rest.
     */
    public boolean isExhaustedFor(long owedBytes) {
        return isExhausted() || owedBytes > (maxBytes - bytes) / 2;
    }

    /**
     * The same for a call that is no operation. Clients need the ring, and operators the state of the node, above all while
     * it is busy. So only a client that does not read its answers is refused.
     */
    public boolean isExhaustedForStatus(long owedBytes) {
        return owedBytes > USUALLY_OWED_BYTES && isExhaustedFor(owedBytes);
    }

    /** Whether there is no room for another call of many operations. These have memory of their own, as much again. */
    public boolean isExhaustedForMulti() {
        return multiBytes >= maxBytes;
    }

    /** Like {@link #hold}, for the request of such a call. Its operations count only when they start. */
    public void holdForMulti(long size) {
        multiBytes = add(multiBytes, size);
    }

    /**
     * Whether a value that was just read may stay. Its size was unknown when the request was accepted, and many
     * requests may have waited for the disk together. Once half of the memory is in use, each request gets half of what
     * is left, so that there is always some for small values.
     *
     * @param held for the same request already
     */
    public boolean hasRoomFor(long size, long held) {
        long others = bytes - held;
        return others <= maxBytes / 2 || held + size <= (maxBytes - others) / 2;
    }

    /**
     * Whether there is no room for an answer to another read of a peer. Peers have twice as much memory for themselves:
     * if nodes refused each other's reads because of the requests of their own clients, no reads could succeed.
     */
    public boolean isExhaustedForPeers() {
        return peerBytes >= PEER_SHARE * maxBytes;
    }

    /** Like {@link #hasRoomFor}, for values that were read for a peer. */
    public boolean hasRoomForPeer(long size) {
        long limit = PEER_SHARE * maxBytes;
        return !isExhaustedForPeers() && (peerBytes <= limit / 2 || size <= (limit - peerBytes) / 2);
    }

    /** Like {@link #hold}, for a peer. */
    public void holdForPeer(long size) {
        peerBytes = add(peerBytes, size);
    }

    /**
     * Whether a client must not send more, since so many bytes of its unfinished requests have arrived. These have
     * memory of their own, twice as much: one client may use half of it, two a third each, and there is always
     * something left for the rest.
     */
    public boolean isExhaustedForArrivals(long ownBytes) {
        return ownBytes > (ARRIVING_SHARE * maxBytes - (arrivingBytes - ownBytes)) / 2;
    }

    /** Bytes of requests that are incomplete or wait for their start; negative when they start or were abandoned. */
    public void arrived(long size) {
        arrivingBytes = add(arrivingBytes, size);
    }

    /** An operation of a client begins; {@link #ended} follows. */
    public void began() {
        operations++;
    }

    public void ended() {
        Check.state(operations > 0, "more operations ended than began");
        operations--;
    }

    /**
     * Bytes that the node holds from now on; negative when they are released, or the receiver's socket has taken them.
     */
    public void hold(long size) {
        bytes = add(bytes, size);
    }

    private static long add(long held, long size) {
        Check.state(held + size >= 0, "more bytes were released than were held");
        return held + size;
    }

    /** Paused transactions put no load on the nodes, so the windows of their connections hold no others back meanwhile. */
    public void pauseTransactions(boolean paused) {
        transactionsPaused = paused;
    }

    public Punctuality punctuality() {
        return punctuality;
    }

    public int operations() {
        return operations;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public long heldBytes() {
        return bytes;
    }

    public long multiBytes() {
        return multiBytes;
    }

    /** 0 to 100: how close the node is to its limits. */
    public int load() {
        return (int) Math.min(100, Math.max(percent(operations, maxOperations), percent(bytes, maxBytes)));
    }

    private static long percent(long part, long all) {
        return all == 0 ? 100 : part * 100 / all;
    }

    /** The present use in words, for the message of a refusal. */
    public String account() {
        return operations + " of " + maxOperations + " operations under way, " + bytes + " of " + maxBytes
                + " bytes held for answers";
    }
}
