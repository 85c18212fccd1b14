package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;
import java.util.stream.IntStream;

/** At each step, a client makes a few transfers between accounts, or reads them all. Their total stays 0, also in a cluster that is restored from a snapshot. */
public record BankWorkload(List<Moment> steps) implements Workload<Moment> {
    /** An atomic read has shown a part of a transfer. */
    public static final String TOTAL = "I61";

    private static final String BUCKET = "bank";
    private static final int ACCOUNTS = 8;

    @Override
    public BankWorkload withSteps(List<Moment> fewer) {
        return new BankWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(BUCKET)
                .with(firstId, cluster.firstReplicas().ring(), Mode.STRICT)
                .withType(BucketType.LINEARIZABLE, 0));
    }

    @Override
    public Clients start(Stage stage) {
        Bank bank = new Bank(stage);
        stage.schedule(steps, bank::step);
        return bank;
    }

    private static final class Bank implements Clients {
        private final Stage stage;
        private final SimRandom random;
        private final TransactionCalls transactions;
        private long audits;

        Bank(Stage stage) {
            this.stage = stage;
            this.random = stage.world().random("bank", 0);
            this.transactions = new TransactionCalls(stage, "bank");
        }

        void step() {
            if (random.chance(0.1)) {
                audit();
            } else {
                transfer(3);
            }
        }

        private void transfer(int count) {
            int from = random.nextInt(ACCOUNTS);
            int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            long amount = random.between(1, 1L << 30);
            transactions.write(List.of(adding(from, -amount), adding(to, amount)), result -> {
                if (count > 1 && result instanceof Result.Answered) {
                    transfer(count - 1);
                }
            });
        }

        private KeyAction adding(int account, long amount) {
            Bytes key = keyOf(account);
            return new KeyAction(
                    BUCKET,
                    key,
                    KeyCondition.NONE,
                    ClientTransaction.write(BUCKET, key, null, new Mutation.Increment(amount), null, null));
        }

        private Bytes keyOf(int account) {
            return Bytes.utf8(stage.key("account" + account));
        }

        private void audit() {
            transactions.read(
                    IntStream.range(0, ACCOUNTS)
                            .mapToObj(account -> new KeyAction(BUCKET, keyOf(account), KeyCondition.NONE, null))
                            .toList(),
                    result -> {
                        if (result instanceof Result.Answered<TransactionAnswer> answered) {
                            List<Long> balances = answered.answer().values().stream()
                                    .map(value -> value.siblings().isEmpty()
                                            ? 0
                                            : Decimal.parse(value.siblings()
                                                            .get(0)
                                                            .value())
                                                    .orElseThrow())
                                    .toList();
                            if (balances.stream().mapToLong(Long::longValue).sum() != 0) {
                                stage.findings().violated(TOTAL, BUCKET, "the accounts have " + balances);
                            }
                            audits++;
                            stage.calls().met("transaction_audits");
                        }
                    });
        }

        @Override
        public void probe() {
            long before = audits;
            stage.await("an audit after healing", () -> audits > before, this::audit);
        }
    }
}
