package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.compare.EtcdTarget.field;
import static dev.quorate.benchmarks.compare.EtcdTarget.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import dev.quorate.benchmarks.load.FailedCall;
import dev.quorate.benchmarks.load.RangeTarget;
import dev.quorate.benchmarks.load.Target;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The ranges and watches of etcd. Like {@link EtcdTarget}, it names the fields of etcd's messages by number. */
public record EtcdRanges(EtcdTarget etcd, Duration timeout) implements RangeTarget {
    /** As in Quorate's queries. */
    private static final int PAGE_KEYS = 1000;

    private static final int KEY = 1;
    private static final int RANGE_END = 2;
    private static final int LIMIT = 3;
    private static final int SORT_ORDER = 5;
    private static final int DESCENDING = 2;
    private static final int COUNT_ONLY = 9;

    private static final int RESPONSE_MORE = 3;
    private static final int RESPONSE_COUNT = 4;

    private static final int WATCH_CREATE = 1;
    private static final int WATCH_EVENTS = 11;
    private static final int EVENT_PAIR = 2;
    private static final MethodDescriptor<Empty, Empty> WATCH =
            EtcdTarget.method(MethodType.BIDI_STREAMING, "Watch/Watch");

    @Override
    public Target writer(Space space) {
        return etcd;
    }

    @Override
    public List<String> query(String prefix, int limit, boolean reverse) {
        List<String> keys = new ArrayList<>();
        String start = prefix;
        String end = endOf(prefix);
        while (true) {
            UnknownFieldSet.Builder request =
                    range(start, end).addField(LIMIT, number(Math.min(PAGE_KEYS, limit - keys.size())));
            UnknownFieldSet page = read(reverse ? request.addField(SORT_ORDER, number(DESCENDING)) : request);
            parts(page, EtcdTarget.RESPONSE_PAIRS).forEach(pair -> keys.add(keyOf(pair)));
            if (keys.size() >= limit || !page.hasField(RESPONSE_MORE)) {
                return keys;
            }
            String last = keys.get(keys.size() - 1);
            if (reverse) {
                end = last;
            } else {
                start = last + '\0';
            }
        }
    }

    @Override
    public long count(String prefix) {
        List<Long> count = read(range(prefix, endOf(prefix)).addField(COUNT_ONLY, number(1)))
                .getField(RESPONSE_COUNT)
                .getVarintList();
        return count.isEmpty() ? 0 : count.get(0);
    }

    @Override
    public List<String> scan(String prefix) {
        return query(prefix, Integer.MAX_VALUE, false);
    }

    @Override
    public Subscription watch(String prefix, Consumer<String> changedKeys, Consumer<String> failures) {
        CompletableFuture<Optional<String>> begun = new CompletableFuture<>();
        AtomicBoolean cancelled = new AtomicBoolean();
        ClientCall<Empty, Empty> call = etcd.client().stream(WATCH);
        StreamObserver<Empty> requests = ClientCalls.asyncBidiStreamingCall(call, new StreamObserver<Empty>() {
            @Override
            public void onNext(Empty answer) {
                begun.complete(Optional.empty());
                for (UnknownFieldSet event : parts(answer.getUnknownFields(), WATCH_EVENTS)) {
                    changedKeys.accept(keyOf(parts(event, EVENT_PAIR).get(0)));
                }
            }

            @Override
            public void onError(Throwable failure) {
                String reason = Status.fromThrowable(failure).getCode().name();
                if (!begun.complete(Optional.of(reason)) && !cancelled.get()) {
                    failures.accept(reason);
                }
            }

            @Override
            public void onCompleted() {
                onError(Status.ABORTED.asException());
            }
        });
        byte[] create = message(range(prefix, endOf(prefix))).toByteArray();
        requests.onNext(message(UnknownFieldSet.newBuilder().addField(WATCH_CREATE, field(create))));
        Subscription subscription = () -> {
            cancelled.set(true);
            call.cancel("the turn is over", null);
        };
        begun.completeOnTimeout(Optional.of("DEADLINE_EXCEEDED"), timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join()
                .ifPresent(reason -> {
                    subscription.cancel();
                    throw new FailedCall(reason, null);
                });
        return subscription;
    }

    private UnknownFieldSet read(UnknownFieldSet.Builder request) {
        AtomicReference<UnknownFieldSet> answer = new AtomicReference<>();
        FailedCall.unlessCompleted(completion -> etcd.client()
                .call(
                        EtcdTarget.RANGE,
                        message(request),
                        found -> {
                            answer.set(found.getUnknownFields());
                            return null;
                        },
                        completion));
        return requireNonNull(answer.get());
    }

    private static UnknownFieldSet.Builder range(String start, String endExclusive) {
        return UnknownFieldSet.newBuilder()
                .addField(KEY, field(start.getBytes(UTF_8)))
                .addField(RANGE_END, field(endExclusive.getBytes(UTF_8)));
    }

    private static String endOf(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    private static UnknownFieldSet.Field number(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    private static String keyOf(UnknownFieldSet pair) {
        return pair.getField(KEY).getLengthDelimitedList().get(0).toStringUtf8();
    }

    private static List<UnknownFieldSet> parts(UnknownFieldSet message, int field) {
        List<UnknownFieldSet> parts = new ArrayList<>();
        try {
            for (ByteString part : message.getField(field).getLengthDelimitedList()) {
                parts.add(UnknownFieldSet.parseFrom(part));
            }
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
        return parts;
    }
}
