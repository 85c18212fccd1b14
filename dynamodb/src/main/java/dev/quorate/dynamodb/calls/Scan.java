package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code Scan}. That of an index scans the table, and skips the items that lack the index's keys (DB10). */
final class Scan implements ItemCall {
    private static final int MAX_SEGMENTS = 1_000_000;

    private final PageRequest request;
    private final Pages.Segment segment;

    Scan(Parameters parameters, Exchange exchange) {
        request = PageRequest.read(parameters, Expressions.Call.SCAN, exchange);
        segment = readSegment(parameters);
    }

    private static Pages.Segment readSegment(Parameters parameters) {
        Optional<Integer> number = parameters.optional("Segment").map(segment -> segment.integer(0, MAX_SEGMENTS - 1));
        Optional<Integer> total =
                parameters.optional("TotalSegments").map(segments -> segments.integer(1, MAX_SEGMENTS));
        if (number.isEmpty() && total.isEmpty()) {
            return Pages.Segment.WHOLE;
        }
        if (number.isEmpty() || total.isEmpty()) {
            throw validation(
                    total.isEmpty()
                            ? "The TotalSegments parameter is required but was not present in the request when Segment parameter is present"
                            : "The Segment parameter is required but was not present in the request when parameter TotalSegments is present");
        }
        if (number.get() >= total.get()) {
            throw validation("The Segment parameter is zero-based and must be less than parameter TotalSegments");
        }
        return new Pages.Segment(number.get(), total.get());
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.source(request.table(), request.index()).thenCompose(source -> {
            request.check(source);
            Pages.Cursor cursor =
                    exchange.pages().scan(exchange.bucketOf(source.table()), segment, request.after(source));
            return new PageReader(request, source, cursor, exchange)
                    .skippingAhead()
                    .read();
        });
    }
}
