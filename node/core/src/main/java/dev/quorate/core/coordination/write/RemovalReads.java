package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key's owners before a write removes values, set items or increments. Such a write removes only what its coordinator
 * has seen, and this node's record may lack acknowledged writes. Confined to the event loop.
 */
final class RemovalReads {
    /** What the owners held before a removal; {@code object} is null if they held nothing, or did not answer. */
    record Observed(@Nullable VersionedObject object, Overwrite overwrite) {
        /** For an {@link OfferedWrite}, which knows itself what it has overwritten. */
        Observed(@Nullable VersionedObject object) {
            this(object, Overwrite.UNKNOWN);
        }
    }

    private final LocalReplica local;
    private final ReadCoordinator reads;
    private final Metrics.Counter unconfirmed;
    private final Metrics.Counter refused;

    RemovalReads(LocalReplica local, ReadCoordinator reads) {
        this.local = local;
        this.reads = reads;
        Metrics metrics = local.node().metrics();
        this.unconfirmed = metrics.counter(
                "removals_unconfirmed_total", "Removals in sets and counters that read fewer than R owners");
        this.refused = metrics.counter("removals_refused_total", "Writes refused: the owners could not be read first");
    }

    /** One of these owners has each earlier write that a majority has acknowledged. */
    void readMajority(
            WriteCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            Consumer<Result<GetAnswer>> then) {
        GetCommand get = new GetCommand(
                command.key(), owners.size() / 2 + 1, 0, Mode.STRICT, command.localQuorum(), 0, Consistency.QUORUM);
        reads.readForRewrite(get, hash, timeout, then);
    }

    /** Reads a majority of these owners, or at least one if the caller has chosen a lower W. Without them the write is refused (rules.md O15). */
    void observeForRemoval(
            WriteCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            Consumer<Result<Observed>> then) {
        if (2 * command.w() > owners.size()) {
            readMajority(
                    command,
                    hash,
                    owners,
                    timeout,
                    result -> then.accept(result.match(
                            read -> Result.of(new Observed(read.object(), Overwrite.AT_ONCE)),
                            failure -> Result.failed(refusal(owners)))));
        } else if (local.hasAllWrites(command.key(), hash)) {
            observe(command, hash, owners, timeout, then);
        } else {
            GetCommand get = new GetCommand(command.key(), 1, 0, Mode.STRICT, command.localQuorum(), 0, null);
            reads.readForRewrite(
                    get,
                    hash,
                    timeout,
                    result -> then.accept(result.match(
                            read -> Result.of(new Observed(read.object())),
                            failure -> Result.failed(refusal(owners)))));
        }
    }

    /** Reads R of these owners, or all that are reachable. A failure says that the write must not go on without them (rules.md N3). */
    void observe(
            WriteCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            Consumer<Result<Observed>> then) {
        Bucket bucket = local.keyspace().bucketOf(command.key());
        int majority = owners.size() / 2 + 1;
        int wanted = bucket == null || command.localQuorum() ? majority : bucket.r();
        int r = (int) Math.max(
                1,
                Math.min(wanted, owners.stream().filter(local.node()::reachable).count()));
        GetCommand get = new GetCommand(
                command.key(), r, 0, Mode.STRICT, command.localQuorum(), 0, r < wanted ? null : Consistency.DEFAULT);
        long deadlineNanos = local.node().clock().nanos() + timeout.toNanos();
        reads.readForRewrite(get, hash, timeout, result -> {
            GetAnswer read = result.match(answer -> answer, failure -> null);
            boolean ownersAreAway = r < Math.min(wanted, majority);
            boolean mustRead = command.mode() == Mode.STRICT || !ownersAreAway && reads.mayBeAtFault(deadlineNanos);
            if ((read == null || ownersAreAway) && mustRead && command.w() >= majority) {
                then.accept(Result.failed(refusal(owners)));
                return;
            }
            if (read == null || r < wanted) {
                unconfirmed.increment();
            }
            boolean complete = read != null && r >= majority && command.w() >= majority;
            then.accept(Result.of(new Observed(
                    read == null ? null : read.object(), complete ? Overwrite.AT_ONCE : Overwrite.UNKNOWN)));
        });
    }

    /** Counts a write that is refused since it could not read these owners. */
    Failure refusal(List<NodeId> owners) {
        refused.increment();
        return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                .with("node", local.node().self())
                .with("cause", "the write has to read the owners first, and too few have answered")
                .with("replicas", owners);
    }
}
