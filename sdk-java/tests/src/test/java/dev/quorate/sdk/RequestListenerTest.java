package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RequestListenerTest {
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final ThreadLocal<String> span = new ThreadLocal<>();

    private class Recording implements RequestListener {
        private final String parent = span.get();

        @Override
        public RequestListener forCall() {
            return new Recording();
        }

        @Override
        public void completed(Request request, Duration latency, int attempts, QuorateException failure) {
            heard.add(parent + " " + request.operation());
        }
    }

    @Test
    void eachStepOfACallIsHeardWithTheStateOfTheCallingThread() throws IOException {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client =
                        cluster.builder().listener(new Recording()).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            span.set("create");
            bucket.putIfAbsent("k", "v");
            span.set("update");
            bucket.updateAsync("k", old -> old + "!").join();
            span.set("keep");
            bucket.put("k", "w", WriteOptions.DEFAULT.withKeepTtl(true));
            span.set("many");
            assertThat(bucket.scan().stream()).hasSize(1);
            bucket.multiDelete(List.of("k"));
        }

        assertThat(heard)
                .containsExactly("create PUT", "update GET", "update PUT", "keep GET", "keep PUT", "many DELETE");
    }

    @Test
    void aListenerThatThrowsFailsNoCall() throws IOException {
        RequestListener throwing = new RequestListener() {
            @Override
            public RequestListener forCall() {
                throw new IllegalStateException("at the start");
            }

            @Override
            public void completed(Request request, Duration latency, int attempts, QuorateException failure) {
                heard.add(request.key());
                throw new IllegalStateException("at the end");
            }
        };
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.builder().listener(throwing).build()) {
            assertThat(client.bucket("default").get("k").isPresent()).isFalse();
        }

        assertThat(heard).containsExactly("k");
    }
}
