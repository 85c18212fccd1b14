package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.coordination.request.TypeChecks;
import dev.quorate.core.coordination.transaction.CheckedTransaction.CheckedAction;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.TransactionBuckets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Checks a transaction before anything is written. Each action passes the {@link ClientGate} as its plain call would. Confined to the event loop. */
final class ActionChecks {
    private final LocalReplica local;
    private final ClientGate gate;

    ActionChecks(LocalReplica local, ClientGate gate) {
        this.local = local;
        this.gate = gate;
    }

    CheckedTransaction check(ClientTransaction request) throws RefusedException {
        OptionalInt taken = local.keyspace().idTakenFromTransactions();
        if (taken.isPresent()) {
            throw new RefusedException(Failure.of(Failure.Kind.NOT_BUILT)
                    .with("bucket_id", taken.getAsInt())
                    .with(
                            "cause",
                            "This cluster has no transactions, because it has used the bucket id " + taken.getAsInt()
                                    + ", which they need. Nothing was done: copy the buckets to a new cluster"));
        }
        checkSizes(request);
        List<CheckedAction> actions = new ArrayList<>();
        // Only used for look-ups: its order is never visible.
        Map<Key, Integer> indexes = new HashMap<>();
        int records = TransactionBuckets.idFor(1);
        int keyBytes = 0;
        boolean writes = false;
        for (KeyAction action : request.actions()) {
            int index = actions.size();
            try {
                Bucket bucket = gate.bucket(action.bucket());
                CheckedAction checked = check(bucket, action, request.reads());
                Integer earlier = indexes.put(checked.key(), index);
                if (earlier != null) {
                    throw ClientGate.invalid(
                            "key",
                            "action " + earlier
                                    + " has the same key. Nothing was written: name each key once, with its condition and its change");
                }
                keyBytes += action.key().length();
                if (keyBytes > ClientTransaction.MAX_KEY_BYTES) {
                    throw ClientGate.invalid(
                            "key",
                            "the keys up to this one have " + keyBytes
                                    + " bytes together, and those of a transaction at most "
                                    + ClientTransaction.MAX_KEY_BYTES
                                    + ". Nothing was written: use fewer or shorter keys");
                }
                actions.add(checked);
                writes |= action.write() != null;
                records = Math.max(
                        records, TransactionBuckets.idFor(local.node().ring().state(), bucket));
            } catch (RefusedException refused) {
                throw new RefusedException(refused.failure().with(ClientTransaction.ACTION, index));
            }
        }
        // Without a change, a repetition has nothing to find (transactions.md M10).
        long startMillis = request.startMillis() == 0 || !writes
                ? local.lifetimes().nowMillis()
                : Math.max(0, request.startMillis());
        Key record = new Key(records, (writes ? nameOf(request) : freshName()).toBytes());
        return new CheckedTransaction(actions, request.reads(), record, digest(request.encodedActions()), startMillis);
    }

    private void checkSizes(ClientTransaction request) throws RefusedException {
        int count = request.actions().size();
        int limit = allowsOptions() ? ClientTransaction.MAX_ACTIONS : ClientTransaction.MAX_ACTIONS_AT_LEVEL_11;
        if (count > limit) {
            throw new RefusedException(ClientTransaction.tooManyKeys(request.reads(), count, limit));
        }
        ClientGate.checkRequestId(request.requestId());
    }

    private CheckedAction check(Bucket bucket, KeyAction action, boolean reads) throws RefusedException {
        TypeChecks.checkTransaction(bucket);
        Key key = gate.key(bucket, action.key());
        checkOptions(action);
        ClientWrite write = action.write();
        if (write == null && !reads && action.condition().equals(KeyCondition.NONE)) {
            throw ClientGate.invalid(
                    "condition",
                    "the action neither changes its key nor has a condition. Nothing was written: give it one of them");
        }
        return new CheckedAction(
                key,
                action.condition(),
                write == null
                        ? null
                        : TransactionStep.KeyWrite.of(
                                gate.check(write, local.keyspace().hash(key), key)),
                action.keepsExpiry());
    }

    private void checkOptions(KeyAction action) throws RefusedException {
        if (action.hasOptions() && !allowsOptions()) {
            throw new RefusedException(Failure.of(Failure.Kind.NOT_BUILT)
                    .with(
                            "cause",
                            "if_value, if_absent_since, at_least, at_most and keep_ttl need level "
                                    + Feature.TRANSACTION_OPTIONS.level()
                                    + ". Nothing was written: upgrade all nodes, and run 'kvctl cluster upgrade'"));
        }
        KeyCondition condition = action.condition();
        if (condition.atLeast() > condition.atMost()) {
            throw ClientGate.invalid(
                    "at_least",
                    "no number is at least " + condition.atLeast() + " and at most " + condition.atMost()
                            + ". Nothing was written: swap the bounds");
        }
    }

    private boolean allowsOptions() {
        return local.node().ring().state().allows(Feature.TRANSACTION_OPTIONS);
    }

    private KeyHash nameOf(ClientTransaction request) {
        if (request.requestId().isEmpty()) {
            return freshName();
        }
        ByteWriter out = new ByteWriter(128);
        out.text(request.user());
        out.sized(request.requestId());
        return digest(out.bytes());
    }

    private KeyHash freshName() {
        return new KeyHash(
                local.node().random().nextLong(), local.node().random().nextLong());
    }

    private KeyHash digest(Bytes bytes) {
        return local.keyspace().plainHash(new Key(0, bytes));
    }
}
