package dev.quorate.core.hints;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HintTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage.Durable;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.StoredRecord.Hint;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the hints for one owner, from the first hash to the last, page by page. The next pass finds hints that
 * are added meanwhile. Confined to the event loop.
 */
final class HintPass {
    enum Purpose {
        /** Deliver them to the owner. */
        DELIVER,
        /**
         * Turn them into hints for the other owners: the owner is not coming back soon, or this node owns the key
         * itself by now.
         */
        GIVE_UP,
        /** Drop them. */
        PURGE
    }

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(200);
    private static final int PAGE = 256;

    /** Records of deletions are smaller, so a full owner does not accept larger ones, and they need not be read. */
    private static final int MOST_OF_A_DELETION = 16 << 10;

    /** Consecutive refusals. */
    private static final int MOST_NOT_READY = 64;

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final HintConfig config;
    private final BackgroundThrottle throttle;
    private final HintCounters counters;
    private final NodeId owner;
    private final Purpose purpose;
    private final Unmergeable unmergeable;
    private final Consumer<HintPass> over;
    private @Nullable KeyHash cursor;
    private boolean lastPage;
    private long expiresAtHybridTime;
    private long bytesLeft;
    private int underWay;
    private int notReady;
    private boolean ownerIsFull;
    private boolean paused;
    private boolean filling;
    private boolean stopped;
    private boolean leftAny;
    private boolean reroutedAny;
    private long done;
    private long oldestLeft;
    private String problem = "";

    /**
     * @param unmergeable records that the owner refused as too large in earlier passes
     * @param over called once, when nothing is under way any more
     */
    HintPass(
            LocalReplica local,
            HintConfig config,
            BackgroundThrottle throttle,
            HintCounters counters,
            NodeId owner,
            Purpose purpose,
            Unmergeable unmergeable,
            Consumer<HintPass> over) {
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.config = config;
        this.throttle = throttle;
        this.counters = counters;
        this.owner = owner;
        this.purpose = purpose;
        this.unmergeable = unmergeable;
        this.over = over;
        // Hints that are added during the pass are younger, and can wait for the next one.
        this.oldestLeft = local.hybridClock().last();
    }

    NodeId owner() {
        return owner;
    }

    Purpose purpose() {
        return purpose;
    }

    /** If the pass reached its end, no older hint is left. */
    long oldestLeft() {
        return oldestLeft;
    }

    long done() {
        return done;
    }

    /** Why the pass ended early; empty if it did not. */
    String problem() {
        return problem;
    }

    /** Whether the owner accepted only deletions. */
    boolean ownerIsFull() {
        return ownerIsFull;
    }

    /** Whether every hint that waited when the pass began has reached the owner, or has become a hint for other owners. */
    boolean leftNone() {
        return !stopped && !leftAny;
    }

    boolean reroutedAny() {
        return reroutedAny;
    }

    String describe() {
        return switch (purpose) {
            case DELIVER -> "delivering, " + done + " done";
            case GIVE_UP -> "giving to the other owners, " + done + " done";
            case PURGE -> "purging, " + done + " done";
        };
    }

    void start() {
        unmergeable.walkBegins();
        next();
    }

    /** Ends the pass as soon as all calls under way have ended. */
    void stop(String why) {
        if (!stopped) {
            stopped = true;
            problem = why;
        }
    }

    private void next() {
        if (stopped || lastPage) {
            over.accept(this);
            return;
        }
        switch (purpose) {
            case DELIVER -> askForCredits();
            case GIVE_UP, PURGE -> {
                bytesLeft = Long.MAX_VALUE;
                // Through the loop, so that other work gets its turn, and a long pass does not become a deep stack.
                node.loop().execute(() -> readPage(PAGE));
            }
        }
    }

    private void askForCredits() {
        // Reading, sending and dropping a hint costs this node as much as storing it costs the owner. So a busy node
        // pauses, but only for a time, so that the pass comes to an end.
        if (!paused && throttle.isBusy()) {
            paused = true;
            counters.paused().increment();
            throttle.delay(BackgroundActivity.HINT_DELIVERY, BUSY_PAUSE, this::next);
            return;
        }
        paused = false;
        HintTable.Backlog backlog = local.records().hints().backlog(owner);
        int keys = (int) Math.max(1, Math.min(Integer.MAX_VALUE, backlog.keys()));
        PeerRequest.AskHintCredits request = new PeerRequest.AskHintCredits(keys, Math.max(1, backlog.bytes()));
        node.peers().call(owner, request, CALL_TIMEOUT, new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                if (!(reply instanceof PeerReply.HintCredits credits)) {
                    stop("the owner refuses hints: " + reply);
                    next();
                } else if (credits.keys() > 0) {
                    expiresAtHybridTime = credits.expiresAtHybridTime();
                    bytesLeft = credits.bytes();
                    readPage(credits.keys());
                } else {
                    Duration pause =
                            credits.retryAfter().compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : credits.retryAfter();
                    node.timers().after(pause, HintPass.this::next);
                }
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                stop("the owner does not answer: " + failure);
                next();
            }
        });
    }

    private void readPage(int most) {
        Watched.whenComplete(local.records().hints().page(owner, cursor, most), node.loop(), (page, failure) -> {
            if (page == null) {
                stop("the hints cannot be read: " + failure);
                next();
                return;
            }
            filling = true;
            KeyHash last = null;
            for (HintTable.HintedRecord record : page.records()) {
                if (stopped || bytesLeft <= 0) {
                    break;
                }
                last = record.hash();
                if (purpose != Purpose.DELIVER || mayBeTaken(record)) {
                    underWay++;
                    begin(record.hash());
                } else {
                    leftAny = true;
                }
            }
            filling = false;
            boolean all = page.records().isEmpty()
                    || page.records().get(page.records().size() - 1).hash().equals(last);
            if (all) {
                lastPage = page.last() == null;
                cursor = page.last();
            } else {
                cursor = last == null ? cursor : last;
            }
            if (underWay == 0) {
                next();
            }
        });
    }

    private void ended() {
        Check.state(underWay > 0, "more hints ended than a pass began");
        underWay--;
        if (underWay == 0 && !filling) {
            next();
        }
    }

    private boolean mayBeTaken(HintTable.HintedRecord record) {
        return unmergeable.mayBeOffered(record.hash(), record.bytes())
                && !(ownerIsFull && record.bytes() > MOST_OF_A_DELETION);
    }

    private void begin(KeyHash hash) {
        if (purpose == Purpose.DELIVER) {
            long asOf = node.asOf();
            local.records().read(hash, lookup -> deliver(hash, lookup, asOf));
        } else {
            decide(hash, this::giveUpOrPurge);
        }
    }

    private void deliver(KeyHash hash, Lookup lookup, long asOf) {
        StoredRecord record = lookup instanceof Lookup.Found found ? found.record() : null;
        if (record == null || record.hintFor(owner) == null) {
            decide(hash, this::drop);
            return;
        }
        List<NodeId> row = ownership.writeOwners(record.key(), hash);
        if (!row.contains(owner)) {
            decide(hash, this::giveUpOrPurge);
            return;
        }
        VersionedObject sent = record.object();
        boolean deletion = local.lifetimes().isDeletion(record.key(), sent);
        if (ownerIsFull && !deletion) {
            leftAny = true;
            ended();
            return;
        }
        bytesLeft -= record.size();
        PeerRequest request = PeerRequest.Replicate.of(record.key(), sent, PeerRequest.Cause.HINT, asOf)
                .expiringAt(expiresAtHybridTime);
        node.peers().call(owner, request, CALL_TIMEOUT, new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                if (reply instanceof PeerReply.Replicated) {
                    notReady = 0;
                    decide(record.key(), hash, held -> delivered(hash, held, sent));
                    return;
                }
                counters.failed().increment();
                leftAny = true;
                if (reply.refusal() == PeerReply.Refusal.RECORD_TOO_LARGE) {
                    unmergeable.add(hash, record.size());
                } else if (reply.refusal() == PeerReply.Refusal.STORAGE_FULL && !deletion) {
                    // The owner still accepts deletions, which free space.
                    ownerIsFull = true;
                } else if (!concernsThisKeyOnly(reply)) {
                    stop("the owner refuses hints: " + reply);
                }
                ended();
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                counters.failed().increment();
                stop("the owner does not answer: " + failure);
                ended();
            }
        });
    }

    /**
     * One slot of the owner may not accept anything yet while others do. If many keys in a row are refused, the reason
     * applies to the whole owner.
     */
    private boolean concernsThisKeyOnly(PeerReply reply) {
        if (!(reply instanceof PeerReply.Refused refused)) {
            return false;
        }
        return switch (refused.refusal()) {
            case CORRUPT, NOT_OWNER -> true;
            case NOT_READY -> ++notReady < MOST_NOT_READY;
            default -> false;
        };
    }

    private interface HintAction {
        void of(KeyHash hash, Lookup held);
    }

    /** Decides about the hint by its key alone, then ends it. */
    private void decide(KeyHash hash, HintAction decision) {
        boolean accepted = local.records().update(hash, lookup -> {
            decision.of(hash, lookup);
            ended();
        });
        if (!accepted) {
            // This hint was not checked, so its age does not matter.
            oldestLeft = Long.MIN_VALUE;
            leftAny = true;
            ended();
        }
    }

    private void decide(Key key, KeyHash hash, Consumer<StoredRecord> decision) {
        boolean accepted = local.records().update(key, hash, lookup -> {
            if (lookup instanceof Lookup.Found found && found.record().hintFor(owner) != null) {
                decision.accept(found.record());
            }
            ended();
        });
        if (!accepted) {
            ended();
        }
    }

    /**
     * The owner has stored the object that was sent. If the record has changed meanwhile, the next pass sends it again
     * (rules.md A8).
     */
    private void delivered(KeyHash hash, StoredRecord held, VersionedObject sent) {
        if (sent.equals(held.object())) {
            keepWithout(hash, held, held.withoutHint(owner), counters.delivered());
        } else {
            counters.sentAgain().increment();
        }
    }

    /** The index has a hint that the record lacks. */
    private void drop(KeyHash hash, Lookup lookup) {
        if (storageTakesNothing()) {
            return;
        }
        if (lookup instanceof Lookup.Damaged) {
            if (ownership.mayOwn(ownership.slot(hash))) {
                // The record is restored from other owners at its next read; then its hint is dropped here.
                leftAny = true;
                return;
            }
            count(local.records().replaceDamaged(hash, null), counters.lost());
        } else if (lookup instanceof Lookup.Found found && found.record().hintFor(owner) != null) {
            leftAny = true;
            return;
        }
        count(local.records().hints().forget(owner, hash), null);
    }

    private void giveUpOrPurge(KeyHash hash, Lookup lookup) {
        StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
        Hint hint = held == null ? null : held.hintFor(owner);
        if (held == null || hint == null) {
            drop(hash, lookup);
            return;
        }
        StoredRecord without = held.withoutHint(owner);
        if (purpose == Purpose.PURGE) {
            keepWithout(hash, held, without, counters.purged());
            return;
        }
        List<NodeId> row = ownership.writeOwners(held.key(), hash);
        boolean inTime = hint.sinceHybridTime() >= oldest()
                && row.contains(owner)
                && !ownership.isLeaving()
                && !node.ring().state().isVacant(owner);
        if (row.isEmpty() || inTime && !owner.equals(node.self())) {
            keep(hint);
            return;
        }
        StoredRecord rerouted = without;
        // An owner may drop a hint, since anti-entropy finds the difference. A fallback keeps the record until all
        // other owners have it: its copy may be one of the W that an acknowledgement counted, and must not be merged
        // into another of them.
        boolean needsAnother = !row.contains(node.self());
        for (NodeId member : row) {
            if (needsAnother && !member.equals(owner)) {
                rerouted = rerouted.withHint(member, local.hybridClock().last());
            }
        }
        if (!needsAnother || !rerouted.hints().isEmpty()) {
            reroutedAny |= needsAnother;
            keepWithout(hash, held, rerouted, counters.rerouted());
        } else {
            keep(hint);
        }
    }

    private void keep(Hint hint) {
        oldestLeft = Math.min(oldestLeft, hint.sinceHybridTime());
        leftAny = true;
    }

    private long oldest() {
        return local.node().time().isAgreed()
                ? local.hybridClock().last()
                        - HybridClock.ofMillis(config.window().toMillis())
                : 0;
    }

    /** Stores the record without the hint, or removes it if it was kept only for that hint. */
    private void keepWithout(KeyHash hash, StoredRecord held, StoredRecord without, Metrics.Counter counter) {
        if (storageTakesNothing()) {
            return;
        }
        boolean stays = ownership.writeOwners(held.key(), hash).contains(node.self())
                || local.moving().receives(ownership.slot(hash)) && !ownership.owns(ownership.slot(hash));
        boolean forOthersOnly = without.hints().isEmpty() && !stays;
        count(
                forOthersOnly
                        ? local.records().remove(hash, held)
                        : local.records().commit(hash, held, without),
                counter);
        done++;
    }

    private boolean storageTakesNothing() {
        boolean nothing = node.storage().refusal(WriteKind.CLIENT_DELETE) != null;
        if (nothing) {
            stop("this node's storage takes no writes");
        }
        return nothing;
    }

    private static void count(CompletionStage<Durable> durable, Metrics.@Nullable Counter counter) {
        // A failed log ends the process.
        durable.whenComplete((synced, failure) -> {
            if (failure == null && counter != null) {
                counter.increment();
            }
        });
    }

    /** Counters of hinted handoff. */
    record HintCounters(
            Metrics.Counter delivered,
            Metrics.Counter sentAgain,
            Metrics.Counter failed,
            Metrics.Counter rerouted,
            Metrics.Counter purged,
            Metrics.Counter lost,
            Metrics.Counter paused) {
        HintCounters(Metrics metrics) {
            this(
                    metrics.counter("hints_delivered_total", "Hints delivered"),
                    metrics.counter("hints_sent_again_total", "Hints resent because the record changed"),
                    metrics.counter("hints_failed_total", "Hints sent but not acknowledged"),
                    metrics.counter("hints_rerouted_total", "Hints given to other owners"),
                    metrics.counter("hints_purged_total", "Hints dropped by an operator"),
                    metrics.counter("hints_lost_total", "Hints lost with damaged records"),
                    metrics.counter("hint_passes_paused_total", "Pauses because this node was busy"));
        }
    }
}
