package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.requests.Json;
import java.util.concurrent.CompletableFuture;

/** A request on items, checked as far as that needs no table. It runs once. */
interface ItemCall {
    /** Completes on the loop. It may throw what it could fail with: a {@code DynamoException} or a refusal. */
    CompletableFuture<Json.Content> run(Exchange exchange);
}
