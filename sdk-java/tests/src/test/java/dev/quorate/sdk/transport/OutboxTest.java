package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.Failure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final Outbox outbox = new Outbox();

    @Test
    void exchangesKeepTheirOrderWhileTheOldestHasHalfOfItsTime() {
        List<Exchange> all = List.of(waiting(0, 30), waiting(5, 16), waiting(10, 20));
        assertThat(sentAt(10)).isEqualTo(all);
    }

    @Test
    void theNewestGoesFirstAfterThat() {
        Exchange oldest = waiting(0, 19);
        Exchange middle = waiting(5, 30);
        Exchange newest = waiting(10, 30);
        assertThat(sentAt(10)).containsExactly(newest, middle, oldest);
    }

    @Test
    void anUrgentExchangePassesAllOthers() {
        waiting(0, 19);
        Exchange ofLease = waiting(0, 19, true);
        waiting(10, 30);
        assertThat(outbox.peek(10)).isSameAs(ofLease);
    }

    @Test
    void anExchangeCanBeRemovedWhereverItWaits() {
        Exchange oldest = waiting(0, 15);
        Exchange removed = waiting(0, 15);
        Exchange newest = waiting(0, 15);
        outbox.remove(newest);
        assertThat(outbox.peek(10)).isSameAs(removed);
        Exchange later = waiting(10, 30);
        outbox.remove(newest);
        outbox.remove(removed);
        assertThat(outbox.takeAll()).containsExactly(oldest, later);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void anExchangeIsNotSentAfterItsDeadline() {
        waiting(0, 10);
        Exchange hurried = waiting(0, 11);
        waiting(0, 10);
        assertThat(sentAt(10)).containsExactly(hurried);
    }

    /** Ten exchanges arrive for each one that the node takes. */
    @Test
    void underOverloadAllThatAreSentHaveHalfOfTheirTime() {
        long timeout = 200;
        for (long now = 0; now < 10 * timeout; now++) {
            for (int i = 0; i < 10; i++) {
                waiting(now, now + timeout);
            }
            Exchange sent = outbox.peek(now);
            outbox.remove(sent);
            assertThat(sent.deadlineNanos()).isGreaterThanOrEqualTo(now + timeout / 2);
        }
    }

    private List<Exchange> sentAt(long nanos) {
        List<Exchange> sent = new ArrayList<>();
        for (Exchange next = outbox.peek(nanos); next != null; next = outbox.peek(nanos)) {
            outbox.remove(next);
            sent.add(next);
        }
        return sent;
    }

    private Exchange waiting(long startNanos, long deadlineNanos) {
        return waiting(startNanos, deadlineNanos, false);
    }

    private Exchange waiting(long startNanos, long deadlineNanos, boolean urgent) {
        Exchange exchange = new Exchange() {
            @Override
            protected int size() {
                return 0;
            }

            @Override
            protected boolean isUrgent() {
                return urgent;
            }

            @Override
            protected long startNanos() {
                return startNanos;
            }

            @Override
            public RequestKind kind() {
                return RequestKind.GET;
            }

            @Override
            protected MessageLite request() {
                return GetRequest.getDefaultInstance();
            }

            @Override
            protected long position() {
                return 0;
            }

            @Override
            protected long deadlineNanos() {
                return deadlineNanos;
            }

            @Override
            protected void got(NodeConnection from, GetResponse response) {}

            @Override
            protected void put(NodeConnection from, PutResponse response) {}

            @Override
            protected void deleted(NodeConnection from, DeleteResponse response) {}

            @Override
            protected void scanned(NodeConnection from, ScanResponse response) {}

            @Override
            protected void queried(NodeConnection from, QueryResponse response) {}

            @Override
            protected void committed(NodeConnection from, TransactWriteResponse response) {}

            @Override
            protected void gotAtomically(NodeConnection from, TransactGetResponse response) {}

            @Override
            protected void changed(NodeConnection from, ChangesResponse response) {}

            @Override
            protected void sent(long nowNanos) {}

            @Override
            protected void heard(long nowNanos) {}

            @Override
            protected void incremented(NodeConnection from, IncrementResponse response) {}

            @Override
            protected void setUpdated(NodeConnection from, UpdateSetResponse response) {}

            @Override
            protected void failed(NodeConnection from, Failure failure) {}
        };
        outbox.add(exchange);
        return exchange;
    }
}
