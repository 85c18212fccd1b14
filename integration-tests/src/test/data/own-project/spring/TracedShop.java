import dev.quorate.sdk.*;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;

/** Prints the children of its own span. */
class TracedShop {
    public static void main(String[] arguments) {
        InMemorySpanExporter exporter = InMemorySpanExporter.create();
        Tracer tracer = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                .build()
                .get("shop");
        Span checkout = tracer.spanBuilder("checkout").startSpan();
        try (QuorateClient client = Shop.builder().listener(new TracingListener(tracer)).build();
                Scope current = checkout.makeCurrent()) {
            client.bucket("default", Codec.utf8()).update("order", old -> "paid");
            client.bucket("nowhere").multiDelete(List.of("order"));
        }
        for (SpanData span : exporter.getFinishedSpanItems()) {
            if (span.getParentSpanContext().equals(checkout.getSpanContext())) {
                System.out.println(span.getName() + " " + span.getStatus().getStatusCode());
            }
        }
    }
}
