package dev.quorate.cli.key;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.key.WriteCommand.WriteAnswer;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One {@code put --if-absent} in a bucket of siblings, where two writers can both pass the check. As with {@code putIfAbsent} of the SDKs, it succeeds only if
 * its value is known to be the only one. A contested value is withdrawn, and the put is made again, because the rival may have withdrawn too.
 */
record Claim(ClusterConnection cluster, PutRequest request) {
    private static final int MAX_ROUNDS = 5;
    /** The bound of the random pause before the second round. It doubles with each round. */
    private static final long FIRST_PAUSE_MILLIS = 40;

    /** @throws CommandFailure with {@link ExitCode#PRECONDITION} if the key has another value, and with {@link ExitCode#DEADLINE} if that is unknown */
    WriteAnswer win() throws InterruptedException {
        // With the siblings, the answer's context would cover the rival's value, and the withdrawal would delete it.
        PutRequest.Builder put = request.toBuilder();
        put.getOptionsBuilder().setReturnSiblings(false);
        for (int round = 1; ; round++) {
            WriteAnswer written = WriteCommand.write(cluster, put.build());
            WriteAnswer alone = written.report().getContested() ? null : confirmed(written);
            if (alone != null) {
                return alone;
            }
            withdraw(written);
            if (round == MAX_ROUNDS) {
                throw CommandFailure.precondition(
                        key() + " got another value at the same time; this command has deleted its own value again",
                        null);
            }
            Thread.sleep(ThreadLocalRandom.current().nextLong(FIRST_PAUSE_MILLIS << (round - 1)));
        }
    }

    /** Of two writers that each write to a majority and then read one, at least one sees the other's value. Null if this one does. */
    private @Nullable WriteAnswer confirmed(WriteAnswer written) {
        if (written.report().getAlone() && !request.getOptions().getReturnSiblings()) {
            return written;
        }
        GetResponse read = readMajority();
        if (!written.report().getAlone()) {
            if (read.getPartial()
                    || read.getSiblingsCount() > 1
                    || read.getSiblingsList().stream()
                            .anyMatch(value -> !value.getValue().equals(request.getValue()))) {
                return null;
            }
            int owners = written.report().getPrimaries();
            int majority = read.getReport().getRequired();
            if (owners < majority) {
                throw unconfirmed(
                        owners + " of the " + majority + " owners that make a majority have acknowledged it", null);
            }
            if (read.getSiblingsCount() == 0) {
                throw unconfirmed("a read of a majority no longer showed it", null);
            }
        }
        return new WriteAnswer(
                request.getOptions().getReturnSiblings() ? read.getContext() : written.context(),
                Siblings.ordered(read.getSiblingsList()),
                written.report().toBuilder().setAlone(true).build(),
                0);
    }

    private GetResponse readMajority() {
        boolean local = request.getOptions().getConsistency() == Consistency.CONSISTENCY_LOCAL_QUORUM
                && !request.getOptions().hasW();
        GetRequest get = GetRequest.newBuilder()
                .setBucket(request.getBucket())
                .setKey(request.getKey())
                .setOptions(ReadOptions.newBuilder()
                        .setConsistency(local ? Consistency.CONSISTENCY_LOCAL_QUORUM : Consistency.CONSISTENCY_QUORUM)
                        .setMode(Mode.MODE_STRICT))
                .build();
        try {
            return KeyCommand.read(cluster, get);
        } catch (CommandFailure failure) {
            throw unconfirmed("the read to check that has failed: " + failure.text(), failure);
        }
    }

    private void withdraw(WriteAnswer written) {
        WriteOptions.Builder quorum = request.getOptions().toBuilder()
                .clearIfAbsent()
                .clearReturnSiblings()
                .clearExpireAfter()
                .clearExpireTime();
        DeleteRequest delete = DeleteRequest.newBuilder()
                .setBucket(request.getBucket())
                .setKey(request.getKey())
                .setContext(written.context())
                .setOptions(quorum)
                .build();
        try {
            var unused = cluster.call(Effect.WRITES, stubs -> stubs.kv().delete(delete));
        } catch (CommandFailure failure) {
            throw unconfirmed(
                    "another one came at the same time, and its own could not be deleted again: " + failure.text(),
                    failure);
        }
    }

    private CommandFailure unconfirmed(String why, @Nullable CommandFailure cause) {
        return new CommandFailure(
                ExitCode.DEADLINE,
                "the value of " + key() + " was stored, but may not be the only one: " + why,
                "read the key when a majority of its owners is reachable",
                cause);
    }

    private Key key() {
        return new Key(request.getKey());
    }
}
