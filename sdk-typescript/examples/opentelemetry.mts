// Turns each read and write into an OpenTelemetry span, and prints the spans of one update.
//
//     npm ci && node dist/examples/opentelemetry.mjs 127.0.0.1:7400
import { SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { ConsoleSpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { type CallEvent, Client, map } from 'quorate';

const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(new ConsoleSpanExporter())] });
provider.register();
const tracer = trace.getTracer('shop');

/** The client calls this in the caller's context, so the caller's active span becomes the parent. */
function recordSpan({ operation, bucket, startTime, duration, attempts, error }: CallEvent): void {
  // The key is left out, because keys often contain personal data.
  const attributes = {
    'db.system.name': 'quorate',
    'db.operation.name': operation,
    'db.collection.name': bucket,
    'quorate.attempts': attempts,
  };
  const span = tracer.startSpan(`${operation} ${bucket}`, { kind: SpanKind.CLIENT, startTime, attributes });
  if (error) {
    span.setAttribute('error.type', error.reason);
    span.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
  }
  span.end(startTime + duration);
}

const client = new Client(process.argv[2] ?? '127.0.0.1:7400', { timeout: 30_000, listener: recordSpan });
const carts = client.bucket('default', map);
try {
  await tracer.startActiveSpan('checkout', async (span) => {
    try {
      await carts.update('traced-quantities/typescript', (cart) => ({ ...cart, book: '1' }), { ttl: 60_000 });
    } finally {
      span.end();
    }
  });
} finally {
  client.close();
  await provider.shutdown();
}
