package dev.quorate.sdk;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes the failed attempts of a call, and tells the program's {@link RequestListener} about them and about its end. Confined to the client's loop. */
final class CallObserver {
    private static final Logger LOG = LoggerFactory.getLogger(QuorateClient.class);

    private final @Nullable RequestListener configured;

    CallObserver(@Nullable RequestListener configured) {
        this.configured = configured;
    }

    /** Runs on the thread that starts the call, unlike the other methods. */
    @Nullable
    RequestListener listenerForCall() {
        if (configured == null) {
            return null;
        }
        try {
            // Mocks and dynamic proxies return null from methods that they do not know.
            return Objects.requireNonNullElse(configured.forCall(), configured);
        } catch (RuntimeException | Error thrown) {
            LOG.warn("a request listener threw", thrown);
            return configured;
        }
    }

    void attemptFailed(Call<?> call, QuorateException.Attempt attempt) {
        call.addAttempt(attempt);
        RequestListener listener = call.listener;
        if (listener != null) {
            tell(() -> listener.attemptFailed(request(call), attempt));
        }
    }

    void ended(Call<?> call, @Nullable QuorateException failure) {
        RequestListener listener = call.listener;
        if (listener != null) {
            Duration took = Duration.ofNanos(call.engine.nanos() - call.startNanos);
            tell(() ->
                    listener.completed(request(call), took, call.history().attempts() + call.sharedAttempts, failure));
        }
    }

    private static void tell(Runnable listening) {
        try {
            listening.run();
        } catch (RuntimeException | Error thrown) { // the call must end, whatever its listener does
            LOG.warn("a request listener threw", thrown);
        }
    }

    private static RequestListener.Request request(Call<?> call) {
        return new RequestListener.Request(call.operation(), call.bucket, call.key.toStringUtf8());
    }
}
