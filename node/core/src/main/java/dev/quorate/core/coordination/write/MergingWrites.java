package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.LatestRules;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds the records of writes in buckets of the types latest, counter and set, and checks their limits. Confined to the event loop. */
final class MergingWrites {
    /**
     * A write that is ready to be stored.
     *
     * @param dot the last one that was minted for it
     * @param context what the answer's context covers besides that dot
     */
    record BuiltWrite(StoredRecord record, Dot dot, CausalContext context) {}

    /** What the owners held before a removal; {@code object} is null if they held nothing, or did not answer. */
    record Observed(@Nullable VersionedObject object, Overwrite overwrite) {}

    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final ReadCoordinator reads;
    private final Metrics.Counter sharesOpened;
    private final Metrics.Counter countersFull;
    private final Metrics.Counter setsFull;
    private final Metrics.Counter unknownRetries;
    private final Metrics.Counter unconfirmed;

    MergingWrites(LocalReplica local, DotMint mint, ReadCoordinator reads) {
        this.local = local;
        this.versions = local.rules().versions();
        this.mint = mint;
        this.reads = reads;
        Metrics metrics = local.node().metrics();
        this.sharesOpened = metrics.counter("counters_shares_opened_total", "Shares opened in counters");
        this.countersFull =
                metrics.counter("counters_writes_refused_total", "Writes refused: too many shares in a counter");
        this.setsFull = metrics.counter("set_adds_refused_total", "Adds refused: the set is full");
        this.unknownRetries =
                metrics.counter("counters_retries_unknown_total", "Retries in counters whose first attempt is unknown");
        this.unconfirmed = metrics.counter(
                "removals_unconfirmed_total", "Removals in sets and counters that read fewer than R owners");
    }

    /** Whether the write removes items or increments, and so has to learn first which ones exist. */
    static boolean readsFirst(BucketType type, WriteCommand command) {
        return command.mutation() instanceof Mutation.SetUpdate update
                ? !update.remove().isEmpty()
                : command.mutation() == null && (type == BucketType.COUNTER || type == BucketType.SET);
    }

    /** Whether an add has to read first too: it supersedes the expired items, and this node may have missed their touch. */
    boolean dropsExpired(BucketType type, @Nullable StoredRecord held) {
        if (type != BucketType.SET || held == null) {
            return false;
        }
        int nowSeconds = local.nowSeconds();
        return held.object().siblings().stream().anyMatch(item -> item.expirySeconds() <= nowSeconds);
    }

    /** Whether a full disk takes the write as a delete. */
    static boolean onlyRemoves(WriteCommand command) {
        return command.isDelete()
                || command.mutation() instanceof Mutation.SetUpdate update
                        && update.add().isEmpty();
    }

    /** The answer to a retry that would count twice if its first attempt was applied (rules.md N2). */
    Failure unknownRetry() {
        unknownRetries.increment();
        return Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                .with("node", local.node().self())
                .with("cause", "this node does not know the first attempt, and a second one could count twice");
    }

    /** Reads R of these owners, or all that are reachable. The write goes on whatever they answer (rules.md N3). */
    void observe(WriteCommand command, KeyHash hash, List<NodeId> owners, Duration timeout, Consumer<Observed> then) {
        Bucket bucket = local.keyspace().bucketOf(command.key());
        int majority = owners.size() / 2 + 1;
        int wanted = bucket == null || command.localQuorum() ? majority : bucket.r();
        int r = (int) Math.max(
                1,
                Math.min(wanted, owners.stream().filter(local.node()::reachable).count()));
        GetCommand get = new GetCommand(
                command.key(), r, 0, Mode.STRICT, command.localQuorum(), 0, r < wanted ? null : Consistency.DEFAULT);
        reads.readForRewrite(get, hash, timeout, result -> {
            GetAnswer read = result.match(answer -> answer, failure -> null);
            if (read == null || r < wanted) {
                unconfirmed.increment();
            }
            boolean complete = read != null && r >= majority && command.w() >= majority;
            then.accept(new Observed(
                    read == null ? null : read.object(), complete ? Overwrite.AT_ONCE : Overwrite.UNKNOWN));
        });
    }

    /**
     * A refused write leaves its dots unused.
     *
     * @param held this node's record, merged with what was observed
     * @param expirySeconds 0 for none
     */
    Result<BuiltWrite> build(
            BucketType type, WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds) {
        int expiry = expirySeconds == 0 ? Sibling.NO_EXPIRY : expirySeconds;
        return switch (type) {
            case LATEST -> Result.of(latest(command, held, seen, expiry));
            case COUNTER -> counter(command, held, expiry);
            case SET -> set(command, held, expiry);
            case SIBLINGS, LINEARIZABLE -> throw new IllegalStateException("no merging write has the type " + type);
        };
    }

    private BuiltWrite latest(WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expiry) {
        long time =
                versions.latest().timeOfWrite(held, seen, local.hybridClock().next());
        Sibling written = new Sibling(mint.mint(), time, command.kind(), command.value(), expiry, true);
        return new BuiltWrite(
                versions.putLatest(held, command.key(), written, Lifetimes.writtenSeconds(written)),
                written.dot(),
                LatestRules.withTime(CausalContext.EMPTY, written));
    }

    private Result<BuiltWrite> counter(WriteCommand command, @Nullable StoredRecord held, int expiry) {
        if (local.node().ring().state().version().isFirst()
                && local.recovering().count() > 0) {
            // After the loss of its disk this node knows no floor, and its share could be below a cut.
            return Result.failed(
                    Failure.of(Failure.Kind.NODE_STARTING).with("cause", "it may not have the present ring yet"));
        }
        int nowSeconds = local.nowSeconds();
        CounterState before = CounterRules.stateOf(held, nowSeconds);
        OptionalLong amount;
        if (command.mutation() instanceof Mutation.Increment increment) {
            long value = before.value();
            long by = increment.amount();
            if (by > 0 ? value > Long.MAX_VALUE - by : value < Long.MIN_VALUE - by) {
                return Result.failed(Failure.of(Failure.Kind.REQUEST_INVALID)
                        .with("field", "amount")
                        .with(
                                "cause",
                                "adding " + by + " to " + value + " would overflow 64 bits. Nothing was written"));
            }
            amount = OptionalLong.of(by);
        } else {
            amount = command.isDelete() ? OptionalLong.empty() : Decimal.parse(command.value());
        }
        Dot dot = mint.mint();
        CounterRules.CounterWrite write = new CounterRules.CounterWrite(
                command.mutation() == null,
                amount,
                shareName(command.key(), dot),
                local.node().asOf(),
                expiry,
                command.mutation() instanceof Mutation.Increment increment && increment.ensuresExpiry());
        int droppable = Math.min(nowSeconds, local.lifetimes().droppableSeconds(held));
        StoredRecord record = versions.counters().write(held, command.key(), write, nowSeconds, droppable);
        int shares = before.added().shares().size();
        if (CounterRules.stateOf(record, nowSeconds).added().shares().size() > shares) {
            if (shares >= CounterRules.MAX_SHARES) {
                countersFull.increment();
                return full("the counter has " + shares + " shares, and the limit is " + CounterRules.MAX_SHARES
                        + ". Nothing was written. Shares with an expiry stay until then. The others are folded only while all nodes and"
                        + " linked clusters answer: see 'kvctl cluster status'");
            }
            sharesOpened.increment();
        }
        return Result.of(new BuiltWrite(record, dot, CausalContext.EMPTY));
    }

    private Dot shareName(Key key, Dot dot) {
        Actor self = dot.actor();
        return new Dot(
                new Actor(local.keyspace().shareGroupOf(key, self.cluster()), self.node(), self.boot()),
                dot.sequence());
    }

    private Result<BuiltWrite> set(WriteCommand command, @Nullable StoredRecord held, int expiry) {
        long time = local.hybridClock().next();
        List<Sibling> written = new ArrayList<>();
        Predicate<Bytes> superseded = item -> true;
        if (command.mutation() instanceof Mutation.SetUpdate update) {
            update.expiriesWithin(expiry)
                    .forEach((item, end) ->
                            written.add(new Sibling(mint.mint(), time, Sibling.Content.VALUE, item, end)));
            Set<Bytes> named = new TreeSet<>(update.add());
            named.addAll(update.remove());
            superseded = named::contains;
        }
        if (written.isEmpty()) {
            written.add(new Sibling(mint.mint(), time, Sibling.Content.TOMBSTONE, Bytes.EMPTY));
        }
        int droppable = local.lifetimes().droppableSeconds(held);
        int nowSeconds = local.nowSeconds();
        StoredRecord record = versions.updateSet(held, command.key(), written, superseded, nowSeconds, droppable);
        if (droppable < nowSeconds && excess(held, record.object()) != null) {
            // Items that have expired by an unconfirmed clock stay only while the set has room for them.
            record = versions.updateSet(held, command.key(), written, superseded, nowSeconds, nowSeconds);
        }
        String excess = onlyRemoves(command) ? null : excess(held, record.object());
        if (excess != null) {
            setsFull.increment();
            return full("the set would have " + excess
                    + ". Nothing was written: remove items, or spread them over several keys");
        }
        return Result.of(new BuiltWrite(record, written.get(written.size() - 1).dot(), CausalContext.EMPTY));
    }

    /** Null unless the write makes the set grow beyond a limit. A merge may have exceeded it already. */
    private @Nullable String excess(@Nullable StoredRecord held, VersionedObject set) {
        int mostItems = Mutation.SetUpdate.MAX_ITEMS;
        ReplicationConfig config = local.config();
        // As much as the siblings of an ordinary key may take.
        long mostBytes = Math.min(
                (long) config.maxSiblings() * config.maxRecordBytes(),
                Math.max(config.maxRecordBytes(), config.maxAnswerBytes() - AnswerSize.overheadBytes(mostItems)));
        if (set.siblingCount() <= mostItems && set.valueBytes() <= mostBytes) {
            return null;
        }
        List<Sibling> before = held == null ? List.of() : local.lifetimes().shown(held.key(), held.object());
        List<Sibling> after = SetRules.distinct(set.values());
        if (after.size() > Math.max(mostItems, before.size())) {
            return after.size() + " items, and the limit is " + mostItems;
        }
        return bytesOf(after) > Math.max(mostBytes, bytesOf(before))
                ? bytesOf(after) + " bytes, and the limit is " + mostBytes
                : null;
    }

    private static long bytesOf(List<Sibling> items) {
        return items.stream().mapToLong(item -> item.value().length()).sum();
    }

    private static Result<BuiltWrite> full(String cause) {
        return Result.failed(Failure.of(Failure.Kind.TOO_MANY_SIBLINGS).with("cause", cause));
    }
}
