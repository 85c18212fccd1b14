"""Records each call as an OpenTelemetry span, and prints the spans.

Install opentelemetry-sdk, and run this with the address of a node: python tracing.py 127.0.0.1:7400
"""

import sys

from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor

import quorate

tracer = trace.get_tracer("shop")


def record_span(call: quorate.CallEvent) -> None:
    """Adds a child to the caller's current span. It leaves out the key, which may be a secret such as a session id."""
    span = tracer.start_span(
        f"{call.operation} {call.bucket}",
        kind=trace.SpanKind.CLIENT,
        start_time=int(call.started_at * 1e9),
        attributes={
            "db.system.name": "quorate",
            "db.operation.name": call.operation,
            "db.collection.name": call.bucket,
            "quorate.attempts": call.attempts,
        },
    )
    if call.error:
        span.set_attribute("error.type", call.error.reason)
        span.set_status(trace.StatusCode.ERROR, str(call.error))
    span.end(int((call.started_at + call.duration) * 1e9))


def main() -> None:
    """Changes a cart within the span of a request."""
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter(formatter=lambda span: span.to_json(indent=None) + "\n")))
    trace.set_tracer_provider(provider)

    with quorate.Client(*sys.argv[1:], timeout=30, listener=record_span) as client, tracer.start_as_current_span("add to cart"):
        client.bucket("default", quorate.MAP).update("traced-quantities", lambda cart: (cart or {}) | {"book": "1"})


if __name__ == "__main__":
    main()
