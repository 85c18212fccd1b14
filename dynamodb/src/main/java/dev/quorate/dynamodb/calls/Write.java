package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.Names;

/**
 * One action on an item as a request names it: alone, in a batch or in a transaction.
 *
 * @param subject the item of a put, and otherwise the key
 * @param returnsOldOnFailure whether the error of a false condition has the item
 */
record Write(Kind kind, String table, StoredItem subject, Expressions expressions, boolean returnsOldOnFailure) {
    enum Kind {
        PUT,
        UPDATE,
        DELETE,
        CONDITION_CHECK
    }

    private enum OnFailure {
        ALL_OLD,
        NONE
    }

    static Write put(Parameters request, Expressions.Call call, Exchange exchange) {
        return read(Kind.PUT, Item.read(request.required("Item")), request, call, exchange);
    }

    static Write keyed(Kind kind, Parameters request, Expressions.Call call, Exchange exchange) {
        return read(kind, Keys.read(request.required("Key")), request, call, exchange);
    }

    /** That of a batch. */
    static Write unconditional(Kind kind, String table, Item subject, Exchange exchange) {
        return new Write(kind, table, held(subject, exchange), Expressions.NONE, false);
    }

    private static Write read(Kind kind, Item subject, Parameters request, Expressions.Call call, Exchange exchange) {
        String table = Names.table(request);
        StoredItem stored = held(subject, exchange);
        Expressions expressions = exchange.readExpressions(request, call);
        return new Write(
                kind,
                table,
                stored,
                expressions,
                request.choice("ReturnValuesOnConditionCheckFailure", OnFailure.NONE) == OnFailure.ALL_OLD);
    }

    /** The stored JSON may be much longer than the request's, in which a number can have an exponent. */
    private static StoredItem held(Item subject, Exchange exchange) {
        StoredItem stored = StoredItem.of(subject);
        exchange.holdRequest(stored.json().length);
        return stored;
    }
}
