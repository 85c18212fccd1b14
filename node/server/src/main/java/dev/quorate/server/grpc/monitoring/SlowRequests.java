package dev.quorate.server.grpc.monitoring;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line for each slow get, write, query or transaction. It has the hash of the key or prefix, since logs must not hold users' data. Confined to the event loop. */
public final class SlowRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
    static final int LINES_PER_SECOND = 10;
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Of W3C Trace Context; later versions may append fields. */
    private static final Pattern TRACEPARENT =
            Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}(-[0-9a-f-]{1,64})?");

    private final Shard shard;
    private final Clock clock;
    private final long limitNanos;
    private final Metrics.Counter slow;
    private long secondBegunNanos;
    private int lines;
    private long leftOut;

    public SlowRequests(Shard shard, Duration limit) {
        this.shard = shard;
        this.clock = shard.replica().node().clock();
        this.limitNanos = limit.toNanos();
        this.slow =
                shard.replica().node().metrics().counter("client_slow_total", "Operations slower than logging.slow");
        this.secondBegunNanos = clock.nanos();
        shard.replica().slowFrom(limit);
    }

    public boolean isSlow(long nanos) {
        return nanos >= limitNanos;
    }

    /** @param traceparent as the client has sent it */
    public void log(
            String operation, String bucket, Bytes key, long nanos, Result<?> result, @Nullable String traceparent) {

        slow.increment();
        if (clock.nanos() - secondBegunNanos >= SECOND_NANOS) {
            secondBegunNanos = clock.nanos();
            lines = 0;
        }
        if (++lines > shard.replica().range().share(LINES_PER_SECOND)) {
            leftOut++;
            return;
        }
        String place = shard.placement(bucket, key)
                .match(
                        found ->
                                "bucket=" + (bucket.isEmpty() ? Bucket.DEFAULT_NAME : bucket) + " hash=" + found.hash(),
                        unknown -> "bucket=?");
        LOG.warn(
                "slow {}: {} ms {} {}{}{}",
                operation,
                nanos / 1_000_000,
                place,
                result.match(SlowRequests::success, SlowRequests::outcome),
                traceparent != null && TRACEPARENT.matcher(traceparent).matches() ? " traceparent=" + traceparent : "",
                leftOut == 0 ? "" : " unlogged=" + leftOut);
        leftOut = 0;
    }

    private static String success(Object answer) {
        if (answer instanceof ClientQuery.QueryAnswer page) {
            return "result=OK keys=" + page.keys().size();
        }
        return answer instanceof ClientTransaction.TransactionAnswer committed
                ? "result=OK keys=" + committed.results().size()
                : outcome((ClientAnswer) answer);
    }

    private static String outcome(ClientAnswer answer) {
        return "result=OK coordinator=" + answer.report().coordinator()
                + replicas(answer.report().replicaTimes());
    }

    private static String outcome(Failure failure) {
        String node = failure.details().get("node");
        return "result=" + failure.kind() + (node == null ? "" : " coordinator=" + node)
                + replicas(failure.details().getOrDefault(Failure.REPLICA_TIMES, ""));
    }

    /** Without times, the operation was not slow at its coordinator: it waited on the way there or back. */
    private static String replicas(String times) {
        return times.isEmpty() ? "" : " replicas=\"" + times + "\"";
    }
}
