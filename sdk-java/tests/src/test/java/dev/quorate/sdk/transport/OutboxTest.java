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
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.Failure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final Outbox outbox = new Outbox();

    @Test
    void exchangesWithTimeLeftKeepTheirOrder() {
        List<Exchange> all = List.of(waiting(30), waiting(10), waiting(20));
        assertThat(sentWithAnswersBy(10)).isEqualTo(all);
    }

    @Test
    void thoseThatCannotBeAnsweredInTimeLeaveLast() {
        Exchange late = waiting(5);
        Exchange later = waiting(9);
        Exchange timely = waiting(20);
        assertThat(sentWithAnswersBy(10)).containsExactly(timely, late, later);
    }

    @Test
    void anExchangeCanBeRemovedWhereverItWaits() {
        Exchange late = waiting(5);
        Exchange kept = waiting(6);
        Exchange sent = waiting(20);
        Exchange timely = waiting(20);
        Exchange last = waiting(20);
        assertThat(outbox.next(0, 10)).isSameAs(sent);
        outbox.remove(late);
        outbox.remove(timely);
        assertThat(outbox.takeAll()).containsExactly(kept, last);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void anExchangeIsNotSentAfterItsDeadline() {
        Exchange expired = waiting(10);
        Exchange hurried = waiting(11);
        assertThat(outbox.next(10, 20)).isSameAs(hurried);
        assertThat(outbox.next(10, 20)).isNull();
        assertThat(expired.wasSent()).isFalse();
    }

    /** Ten exchanges arrive for each one that the node takes. */
    @Test
    void underOverloadAllThatAreSentCanBeAnsweredInTime() {
        long timeout = 200;
        long latency = 20;
        for (long now = 0; now < 10 * timeout; now++) {
            for (int i = 0; i < 10; i++) {
                waiting(now + timeout);
            }
            assertThat(outbox.next(now, now + latency).deadlineNanos()).isGreaterThanOrEqualTo(now + latency);
        }
    }

    private List<Exchange> sentWithAnswersBy(long nanos) {
        List<Exchange> sent = new ArrayList<>();
        while (!outbox.isEmpty()) {
            sent.add(outbox.next(0, nanos));
        }
        return sent;
    }

    private Exchange waiting(long deadlineNanos) {
        Exchange exchange = new Exchange() {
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
