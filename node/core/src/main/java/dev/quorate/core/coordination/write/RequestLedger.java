package dev.quorate.core.coordination.write;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.VersionRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes of this coordinator by request id, so that a retry finds its first attempt instead of becoming a
 * second write. Kept for {@link #KEPT}, at most {@link #MAX_ENTRIES} answered ones and as many others. A retry that
 * finds nothing is safe too (rules.md A11): at worst, its own value becomes a sibling. Confined to the event loop.
 */
public final class RequestLedger {
    static final Duration KEPT = Duration.ofSeconds(60);
    static final int MAX_ENTRIES = 131_072;
    /**
     * For the contexts of answered writes; an entry has less than a hundred bytes unless its key has a long history.
     */
    private static final long MAX_CONTEXT_BYTES = 16 << 20;
    /** Retries that may wait for one attempt. */
    static final int MAX_FOLLOWERS = 16;

    /** A write with a request id, while it is under way or after it missed its quorum. */
    public static final class KnownWrite {
        private final KeyHash id;
        private final long content;
        private final long sinceNanos;
        private List<Consumer<Result<WriteAnswer>>> followers = List.of();
        private @Nullable Dot dot;
        private CausalContext effective = CausalContext.EMPTY;
        private @Nullable WriteAnswer answer;
        private Overwrite overwrite = Overwrite.UNKNOWN;
        private boolean underWay = true;
        private boolean inDoubt;
        private int attempt;

        private KnownWrite(KeyHash id, long content, long sinceNanos) {
            this.id = id;
            this.content = content;
            this.sinceNanos = sinceNanos;
        }

        /**
         * Whether the command is the same write as this entry. Different values are recognised by length and checksum.
         */
        public boolean isOf(WriteCommand command) {
            return content == contentOf(command);
        }

        /**
         * Whether the client had read this entry's write when it sent the command. Then the command is another write: a
         * program that numbers its requests from 1 at each start uses the same id again, perhaps with the same value,
         * after other clients have written in between.
         */
        public boolean wasReadBy(WriteCommand command) {
            CausalContext seen = command.seen();
            return dot != null && seen != null && seen.covers(dot);
        }

        /** Null until the write was minted; the second one of a write that was rewritten. */
        @Nullable
        Dot dot() {
            return dot;
        }

        /** The context that the write superseded. */
        CausalContext effective() {
            return effective;
        }

        /** What is known of the dot, for the report of a retry. */
        Overwrite overwrite() {
            return overwrite;
        }

        public void minted(Dot minted, CausalContext superseded, Overwrite achieved) {
            boolean rewrites = achieved == Overwrite.REWRITTEN && overwrite != Overwrite.REWRITTEN;
            Check.state(dot == null || rewrites, "one request got another dot");
            this.overwrite = achieved;
            this.dot = minted;
            this.effective = superseded;
        }

        /** The same number for every attempt of this write, on every node; never 0. */
        public long fingerprint() {
            return (id.high() + content * 2) | 1;
        }

        /** An attempt without a dot may still take effect, so the entry stays. */
        public void leftInDoubt() {
            inDoubt = true;
        }

        /** Whether the command repeats an attempt that has ended without a dot here. Only the other owners can tell what became of that. */
        boolean isLeftInDoubtBefore(WriteCommand command) {
            return dot == null && !underWay && command.attempt() > attempt;
        }

        /** When the first attempt began. */
        public long sinceNanos() {
            return sinceNanos;
        }

        /** Whether the latest attempt is unfinished. */
        public boolean underWay() {
            return underWay;
        }

        /** The answer of an attempt; null if none reached its quorum. */
        public @Nullable WriteAnswer answer() {
            return answer;
        }

        /** Returns false if too many retries wait. */
        public boolean follow(Consumer<Result<WriteAnswer>> follower) {
            if (followers.size() >= MAX_FOLLOWERS) {
                return false;
            }
            followers = new ArrayList<>(followers);
            followers.add(follower);
            return true;
        }
    }

    private final Keyspace keyspace;
    private final VersionRules versions;
    private final Clock clock;
    private final Map<KeyHash, KnownWrite> open = new LinkedHashMap<>();
    private final AnsweredWrites answered = new AnsweredWrites(MAX_ENTRIES, MAX_CONTEXT_BYTES);
    private final Metrics.Counter evictions;

    public RequestLedger(Keyspace keyspace, VersionRules versions, Clock clock, Metrics metrics) {
        this.keyspace = keyspace;
        this.versions = versions;
        this.clock = clock;
        this.evictions = metrics.counter("request_ids_evicted_total", "Request ids forgotten early");
        metrics.gauge("request_ids", "Request ids remembered", () -> open.size() + answered.size());
    }

    /** The entry of an earlier attempt with that {@link #idOf id}; null if this coordinator has none. {@code nowSeconds} since 2020. */
    public @Nullable KnownWrite find(KeyHash id, int nowSeconds) {
        expire();
        KnownWrite entry = open.get(id);
        if (entry != null) {
            return entry;
        }
        AnsweredWrites.AnsweredWrite known = answered.find(id);
        if (known == null || known.sinceNanos() < clock.nanos() - KEPT.toNanos()) {
            return null;
        }
        entry = new KnownWrite(id, known.content(), known.sinceNanos());
        entry.dot = known.dot();
        entry.underWay = false;
        entry.effective = known.effective();
        entry.overwrite = known.report().overwrite();
        // This also covers what the write superseded: an owner that has not received the write may still hold that.
        CausalContext context = versions.answerContext(known.effective(), known.dot(), nowSeconds);
        entry.answer = new WriteAnswer(context, null, known.report(), 0, known.number(), known.expiryMillis());
        return entry;
    }

    public KnownWrite open(KeyHash id, WriteCommand command) {
        if (open.size() >= MAX_ENTRIES) {
            evictions.increment();
            Iterator<KnownWrite> inOrder = open.values().iterator();
            inOrder.next();
            inOrder.remove();
        }

        KnownWrite entry = new KnownWrite(id, contentOf(command), clock.nanos());
        entry.attempt = command.attempt();
        open.put(id, entry);
        return entry;
    }

    /** Another attempt at a known write begins. */
    public void reopen(KnownWrite entry) {
        entry.underWay = true;
        answered.remove(entry.id);
        open.put(entry.id, entry);
    }

    /** The attempt has ended. If it wrote nothing, its entry is removed, so that the request can simply be repeated. */
    public void close(KnownWrite entry, Result<WriteAnswer> result) {
        entry.underWay = false;
        WriteAnswer answer = result.match(done -> done, failed -> null);
        Dot dot = entry.dot;
        if (answer != null && dot != null) {
            open.remove(entry.id, entry);
            int forgotten = answered.add(
                    entry.id,
                    new AnsweredWrites.AnsweredWrite(
                            dot,
                            entry.effective,
                            entry.content,
                            answer.report(),
                            entry.sinceNanos,
                            answer.number(),
                            answer.expiryMillis()));
            evictions.add(forgotten);
        } else if (dot == null && !entry.inDoubt) {
            open.remove(entry.id, entry);
        }
        List<Consumer<Result<WriteAnswer>>> waiting = entry.followers;
        entry.followers = List.of();
        for (int i = 0; i < waiting.size(); i++) {
            waiting.get(i).accept(result);
        }
    }

    /**
     * A keyed hash of 128 bits over key and request id, so that two writes practically never share one. Each window makes a write of its own: the result
     * of an earlier attempt could lose to an attempt in between (rules.md T5).
     */
    public KeyHash idOf(WriteCommand command, KeyHash hash) {
        KeyHash requestId = keyspace.plainHash(new Key(0, command.requestId()));
        AttemptWindow window = command.window();
        long untilMillis = window == null ? 0 : window.untilMillis();
        return new KeyHash(hash.high() + requestId.high(), hash.low() + requestId.low() + untilMillis);
    }

    /** Length and checksum of the value: the values themselves would take too much memory. */
    private static long contentOf(WriteCommand command) {
        if (command.isDelete()) {
            return -1;
        }
        CRC32C checksum = new CRC32C();
        Mutation mutation = command.mutation();
        Bytes payload = mutation == null ? command.value() : mutation.encoded();
        payload.addTo(checksum);
        return (long) payload.length() << 32 | checksum.getValue();
    }

    private void expire() {
        long oldestNanos = clock.nanos() - KEPT.toNanos();
        answered.forgetOlderThan(oldestNanos);
        Iterator<KnownWrite> openInOrder = open.values().iterator();
        while (openInOrder.hasNext() && openInOrder.next().sinceNanos < oldestNanos) {
            openInOrder.remove();
        }
    }
}
