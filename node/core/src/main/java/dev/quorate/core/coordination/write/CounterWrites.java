package dev.quorate.core.coordination.write;

import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes in buckets of the type counter. A counter is a sum of shares, and a coordinator adds only to its own, so
 * concurrent increments add up. A delete cancels the increments that it has seen, and a put is a delete and an
 * increment in one write. Confined to the event loop.
 */
final class CounterWrites implements WriteSemantics {
    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final Metrics.Counter sharesOpened;
    private final Metrics.Counter countersFull;
    private final Metrics.Counter unknownRetries;

    CounterWrites(LocalReplica local, DotMint mint) {
        this.local = local;
        this.versions = local.versions();
        this.mint = mint;
        Metrics metrics = local.node().metrics();
        this.sharesOpened = metrics.counter("counters_shares_opened_total", "Shares opened in counters");
        this.countersFull =
                metrics.counter("counters_writes_refused_total", "Writes refused: too many shares in a counter");
        this.unknownRetries =
                metrics.counter("counters_retries_unknown_total", "Retries in counters whose first attempt is unknown");
    }

    /** A counter's dot never changes, so its context cannot tell. The record must have been here since that write. */
    @Override
    public boolean stillHolds(StoredRecord held, Dot dot) {
        return versions.counters().stillHolds(held, dot);
    }

    /** An increment or a put would count twice if its first attempt was applied (rules.md N2). */
    @Override
    public @Nullable Failure refusesUnknownRetry(WriteCommand command) {
        if (command.isDelete()) {
            return null;
        }
        unknownRetries.increment();
        return Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                .with("node", local.node().self())
                .with("cause", "this node does not know the first attempt, and a second one could count twice");
    }

    /** A put or a delete cancels the increments so far. */
    @Override
    public boolean readsFirst(WriteCommand command) {
        return command.mutation() == null;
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
        int nowSeconds = local.nowSeconds();
        CounterState before = CounterRules.stateOf(held, nowSeconds);
        OptionalLong amount;
        if (command.mutation() instanceof Mutation.Increment increment) {
            long value = before.value();
            long by = increment.amount();
            if (by > 0 ? value > Long.MAX_VALUE - by : value < Long.MIN_VALUE - by) {
                outcome.refused(Failure.of(Failure.Kind.REQUEST_INVALID)
                        .with("field", "amount")
                        .with(
                                "cause",
                                "adding " + by + " to " + value + " would overflow 64 bits. Nothing was written"));
                return;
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
