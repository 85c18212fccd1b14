package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.body;
import static dev.quorate.dynamodb.Examples.item;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.core.Fuzzing;
import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.items.ValueReader;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ParserFuzzTest {
    private static final Item ITEM = item(
            "{'p':{'S':'a'},'n':{'N':'2'},'s':{'SS':['a']},'l':{'L':[{'N':'1'},{'M':{'x':{'B':'AQ=='}}}]},'m':{'M':{'x':{'L':[]}}}}");
    private static final KeySchema KEYS = new KeySchema(
            List.of(new KeyAttribute("p", AttributeType.S)),
            List.of(new KeyAttribute("n", AttributeType.N), new KeyAttribute("s", AttributeType.S)));

    private static void fuzz(Consumer<Parser> use, String... valid) throws Exception {
        Placeholders placeholders = Parameters.read(
                body(
                        "{'ExpressionAttributeNames':{'#n':'n'},'ExpressionAttributeValues':{':a':{'S':'S'},':b':{'N':'1'},':c':{'SS':['a']},':d':{'L':[]}}}"),
                request -> new Placeholders(request, true, new ValueReader(1000, "too large")));
        Fuzzing.of(input -> use.accept(new Parser(new String(input, UTF_8), placeholders)), DynamoException.class)
                .from(Stream.of(valid).map(text -> text.getBytes(UTF_8)).toList());
    }

    @Test
    void aConditionIsRefusedOrHasATruthValue() throws Exception {
        fuzz(
                parser -> parser.condition().holdsFor(ITEM),
                "(#n >= :b OR NOT (p) <> :a) AND l[1].x BETWEEN :a AND p",
                "size(m.x) IN (:b, n) or contains(s, :a) or begins_with(p, :a)",
                "attribute_exists(l[0]) AND attribute_type(p, :a) AND attribute_not_exists(q)");
    }

    @Test
    void anUpdateIsRefusedOrGivesAnItemThatCanBeStored() throws Exception {
        fuzz(
                parser -> {
                    Item updated = requireNonNull(parser.update().apply(Item.EMPTY, ITEM));
                    byte[] stored = updated.toStored();
                    assertThatCode(() -> assertThat(Item.fromStored(stored)).isEqualTo(updated))
                            .doesNotThrowAnyException();
                },
                "SET a = if_not_exists(a, :b) - #n, m.x = list_append(l, :d), l[7] = m REMOVE l[0], l[1].x",
                "ADD n :b, q :c DELETE s :c");
    }

    @Test
    void aKeyConditionIsRefusedOrGivesARange() throws Exception {
        fuzz(
                parser -> new KeyCondition(parser.condition()).rangeIn(KEYS),
                "p = :a AND n BETWEEN :b AND :b",
                "(:a = p) AND #n = :b AND begins_with(s, :a)",
                "p=:a and :b<n");
    }

    @Test
    void aProjectionIsRefusedOrGivesAPart() throws Exception {
        fuzz(
                parser -> assertThat(parser.projection().of(ITEM).size()).isLessThanOrEqualTo(ITEM.size()),
                "p, #n, l[1].x, l[0], m.x[0]");
    }
}
