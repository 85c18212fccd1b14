package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.expressions.Projection;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.IndexDefinition;
import dev.quorate.dynamodb.tables.ItemSource;
import dev.quorate.dynamodb.tables.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters that {@code Query} and {@code Scan} share.
 *
 * @param index null for the table itself
 * @param start the {@code ExclusiveStartKey}; null for the first page
 */
record PageRequest(
        String table,
        @Nullable String index,
        Expressions expressions,
        Select select,
        int limit,
        boolean consistent,
        @Nullable Item start,
        ConsumedCapacity.Detail detail) {
    enum Select {
        SPECIFIC_ATTRIBUTES,
        COUNT,
        ALL_ATTRIBUTES,
        ALL_PROJECTED_ATTRIBUTES
    }

    static PageRequest read(Parameters request, Expressions.Call call, Exchange exchange) {
        String table = Names.table(request);
        String index = request.optional("IndexName").map(Names::name).orElse(null);
        Expressions expressions = exchange.readExpressions(request, call);
        return new PageRequest(
                table,
                index,
                expressions,
                readSelect(request, expressions, index != null),
                request.optional("Limit")
                        .map(limit -> limit.integer(1, Integer.MAX_VALUE))
                        .orElse(Integer.MAX_VALUE),
                request.flag("ConsistentRead", false),
                request.optional("ExclusiveStartKey").map(Item::read).orElse(null),
                ConsumedCapacity.Detail.read(request));
    }

    private static Select readSelect(Parameters request, Expressions expressions, boolean hasIndex) {
        boolean projects = expressions.projection() != null;
        Select select = request.choice(
                "Select",
                projects
                        ? Select.SPECIFIC_ATTRIBUTES
                        : hasIndex ? Select.ALL_PROJECTED_ATTRIBUTES : Select.ALL_ATTRIBUTES);
        if (projects != (select == Select.SPECIFIC_ATTRIBUTES)) {
            throw validation(
                    projects
                            ? "Cannot specify the " + expressions.projectionParameter() + " when choosing to get "
                                    + (select == Select.COUNT ? "only the Count" : select)
                            : "Must specify the AttributesToGet or ProjectionExpression when choosing to get SPECIFIC_ATTRIBUTES");
        }
        if (select == Select.ALL_PROJECTED_ATTRIBUTES && !hasIndex) {
            throw validation("ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an IndexName");
        }
        return select;
    }

    /** @throws DynamoException if the table or index cannot serve this request */
    void check(ItemSource source) {
        IndexDefinition read = source.index();
        if (read != null && read.global()) {
            if (consistent) {
                throw validation("Consistent reads are not supported on global secondary indexes");
            }
            if (needsTable(source)) {
                throw invalidParameter(
                        select == Select.ALL_ATTRIBUTES
                                ? "Select type ALL_ATTRIBUTES is not supported for global secondary index " + index
                                        + " because its projection type is not ALL"
                                : "Global secondary index " + index + " does not project " + unprojected(source));
            }
        }
        if (start != null) {
            source.checkStartKey(start);
        }
    }

    /** Whether it asks for attributes that the index does not project. DynamoDB fetches those from the table for a local index. */
    boolean needsTable(ItemSource source) {
        IndexDefinition read = source.index();
        return read != null
                && read.projection() != IndexDefinition.ProjectionType.ALL
                && (select == Select.ALL_ATTRIBUTES || !unprojected(source).isEmpty());
    }

    /** The stored key of {@link #start}. */
    @Nullable
    ByteString after(ItemSource source) {
        return start == null ? null : source.table().storedKey(start);
    }

    private List<String> unprojected(ItemSource source) {
        Projection projection = expressions.projection();
        return projection == null ? List.of() : source.unprojected(projection.attributes());
    }
}
