import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.RequestListener;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * Records an OpenTelemetry span for each read and write, as a child of the caller's span. Spans end on the client's
 * thread, so export them with a BatchSpanProcessor. Keys are left out, because they often hold personal data.
 */
record TracingListener(Tracer tracer, Context parent) implements RequestListener {
    TracingListener(Tracer tracer) {
        this(tracer, Context.root());
    }

    @Override
    public RequestListener forCall() {
        return new TracingListener(tracer, Context.current());
    }

    @Override
    public void completed(Request request, Duration latency, int attempts, QuorateException failure) {
        Instant end = Instant.now();
        String operation = request.operation().name().toLowerCase(Locale.ROOT);
        Span span = tracer.spanBuilder(operation + " " + request.bucket())
                .setParent(parent)
                .setSpanKind(SpanKind.CLIENT)
                .setStartTimestamp(end.minus(latency))
                .setAttribute("db.system.name", "quorate")
                .setAttribute("db.operation.name", operation)
                .setAttribute("db.collection.name", request.bucket())
                .setAttribute("quorate.attempts", attempts)
                .startSpan();
        if (failure != null) {
            span.setStatus(StatusCode.ERROR).setAttribute("error.type", failure.reason().name());
        }
        span.end(end);
    }
}
