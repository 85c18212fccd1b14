package dev.quorate.core.coordination.write;

import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CounterBase;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.LatestRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.math.BigInteger;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes in buckets of the type counter. A counter is a base plus a sum of shares, and a coordinator adds only to its
 * own, so concurrent increments add up. A put or a delete cancels the increments that it has seen, and replaces the
 * base. Confined to the event loop.
 */
final class CounterWrites implements WriteSemantics {
    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final Backfills backfills;
    private final Metrics.Counter sharesOpened;
    private final Metrics.Counter countersFull;
    private final Metrics.Counter unknownRetries;

    CounterWrites(LocalReplica local, DotMint mint) {
        this.local = local;
        this.versions = local.versions();
        this.mint = mint;
        this.backfills = new Backfills(local);
        Metrics metrics = local.node().metrics();
        this.sharesOpened = metrics.counter("counters_shares_opened_total", "Shares opened in counters");
        this.countersFull =
                metrics.counter("counters_writes_refused_total", "Writes refused: too many shares in a counter");
        this.unknownRetries =
                metrics.counter("counters_retries_unknown_total", "Retries in counters whose first attempt is unknown");
    }

    /**
     * A counter's dot never changes, so its context cannot tell. The record must have been here since that write. The
     * answer to a retry has the present value, so that must fit too.
     */
    @Override
    public boolean stillHolds(StoredRecord held, Dot dot) {
        return versions.counters().stillHolds(held, dot)
                && Decimal.fits(CounterRules.stateOf(held, local.nowSeconds()).exactValue());
    }

    /** If the first attempt was applied, an increment would count twice, and a put or a delete would remove the writes that followed it (rules.md N2). */
    @Override
    public @Nullable Failure refusesUnknownRetry(WriteCommand command) {
        if (command.isDelete() && !allowsBases()) {
            return null;
        }
        unknownRetries.increment();
        return Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                .with("node", local.node().self())
                .with("cause", "this node does not know the first attempt, and a second one could take effect twice");
    }

    /** A put or a delete cancels the increments so far. */
    @Override
    public boolean readsFirst(WriteCommand command) {
        return command.mutation() == null;
    }

    @Override
    public @Nullable Failure refuses(
            WriteCommand command,
            StoredRecord held,
            CausalContext effective,
            CausalContext alsoSuperseded,
            int owners) {
        return backfills.objectionTo(command, held);
    }

    @Override
    public void build(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        if (local.node().ring().state().version().isFirst()
                && local.recovering().count() > 0) {
            // After the loss of its disk this node knows no floor, and its share could be below a cut.
            outcome.refused(
                    Failure.of(Failure.Kind.NODE_STARTING).with("cause", "it may not have the present ring yet"));
            return;
        }
        CounterState before = CounterRules.stateOf(held, local.nowSeconds());
        // A base can arrive before the ring that allows it, and a share would not replace it.
        boolean hasBases = allowsBases() || before.base() != null;
        if (command.mutation() instanceof Mutation.Increment increment) {
            Failure tooLarge = objectionTo(increment.amount(), before, hasBases);
            if (tooLarge != null) {
                outcome.refused(tooLarge);
            } else {
                writeShares(command, held, before, OptionalLong.of(increment.amount()), expirySeconds, outcome);
            }
        } else if (hasBases) {
            writeBase(command, held, seen, expirySeconds, outcome);
        } else {
            OptionalLong number = command.isDelete() ? OptionalLong.empty() : Decimal.parse(command.value());
            writeShares(command, held, before, number, expirySeconds, outcome);
        }
    }

    private boolean allowsBases() {
        return local.node().ring().state().allows(Feature.COUNTER_BASES);
    }

    /** Null if the increment fits (rules.md N11). Without bases, a put would make no room. */
    private @Nullable Failure objectionTo(long amount, CounterState before, boolean hasBases) {
        BigInteger value = before.exactValue();
        if (!Decimal.fits(value.add(BigInteger.valueOf(amount)))) {
            return invalidAmount("adding " + amount + " to " + value + " would overflow 64 bits. Nothing was written");
        }
        if (hasBases && !versions.counters().hasRoom(before, amount)) {
            return invalidAmount(
                    "the increments of the counter add up to " + before.increments() + ", and adding " + amount
                            + " would take them further than " + CounterRules.MAX_INCREMENTS_SUM
                            + " (2^58) from zero. Nothing was written. A put of the present value, " + value
                            + ", makes room again, and a put can set any number of 64 bits");
        }
        return null;
    }

    private static Failure invalidAmount(String cause) {
        return Failure.of(Failure.Kind.REQUEST_INVALID).with("field", "amount").with("cause", cause);
    }

    /** {@code held} includes what the owners had, so the base beats every one that they had acknowledged (rules.md N10). A backfill finds no increment that counts, and so deletes none. */
    private void writeBase(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        long time = command.backfill()
                ? backfills.timeOf(held, outcome.beganMillis())
                : versions.latest().timeOfWrite(held, seen, local.hybridClock().next());
        Dot dot = mint.mint();
        CounterBase base = command.isDelete()
                ? CounterBase.empty(time, dot)
                : new CounterBase(time, dot, Decimal.parse(command.value()).orElseThrow(), expirySeconds);
        StoredRecord record = versions.counters()
                .reset(
                        held,
                        command.key(),
                        base,
                        backfills.writtenSeconds(command, time),
                        local.lifetimes().droppableSeconds(held));
        outcome.built(
                record,
                dot,
                LatestRules.withTime(
                        CausalContext.EMPTY, record.object().siblings().get(0)));
    }

    private void writeShares(
            WriteCommand command,
            @Nullable StoredRecord held,
            CounterState before,
            OptionalLong amount,
            int expirySeconds,
            Outcome outcome) {
        int nowSeconds = local.nowSeconds();
        Dot dot = mint.mint();
        CounterRules.CounterWrite write = new CounterRules.CounterWrite(
                command.mutation() == null,
                amount,
                shareName(command.key(), dot),
                local.node().asOf(),
                expirySeconds,
                command.mutation() instanceof Mutation.Increment increment && increment.ensuresExpiry());
        int droppable = Math.min(nowSeconds, local.lifetimes().droppableSeconds(held));
        StoredRecord record = versions.counters().write(held, command.key(), write, nowSeconds, droppable);
        int shares = before.added().shares().size();
        if (CounterRules.stateOf(record, nowSeconds).added().shares().size() > shares) {
            if (shares >= CounterRules.MAX_SHARES) {
                countersFull.increment();
                outcome.refused(SizeRefusals.full(
                        "the counter has " + shares + " shares, and the limit is " + CounterRules.MAX_SHARES
                                + ". Nothing was written. Shares with an expiry stay until then. The others are folded only while all nodes and"
                                + " linked clusters answer: see 'kvctl cluster status'"));
                return;
            }
            sharesOpened.increment();
        }
        outcome.built(record, dot, CausalContext.EMPTY);
    }

    private Dot shareName(Key key, Dot dot) {
        Actor self = dot.actor();
        return new Dot(
                new Actor(local.keyspace().shareGroupOf(key, self.cluster()), self.node(), self.boot()),
                dot.sequence());
    }

    @Override
    public long numberIn(StoredRecord written) {
        return CounterRules.stateOf(written, local.nowSeconds()).value();
    }

    @Override
    public long numberExpiryMillis(WriteCommand command, StoredRecord written) {
        VersionedObject object = written.object();
        boolean expires = command.mutation() != null && object.endSeconds() != Sibling.NO_EXPIRY;
        return expires ? ExpiryTimes.millisOf(object.endSeconds(), 0) : 0;
    }
}
