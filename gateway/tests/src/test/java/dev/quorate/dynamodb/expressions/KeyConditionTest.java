package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.items.NumberValue;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyConditionTest {
    private static final KeySchema TABLE = new KeySchema(List.of(string("p")), List.of(string("s")));
    private static final KeySchema WIDE = new KeySchema(
            List.of(string("p"), string("q")),
            List.of(string("s"), new KeyAttribute("n", AttributeType.N), string("u")));

    private static KeyAttribute string(String name) {
        return new KeyAttribute(name, AttributeType.S);
    }

    private static KeyRange range(String expression, KeySchema keys) {
        return Requests.parse(Expressions.Call.QUERY, "KeyConditionExpression", expression)
                .keyCondition()
                .rangeIn(keys);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            p = :a                            | A a ab b c
            s = :b AND :a = p                 | b
            (p = :a) AND (s < :b)             | A a ab
            (p = :a AND s <= :b)              | A a ab b
            p = :a AND s > :a                 | ab b c
            p = :a AND :a <= s                | a ab b c
            p = :a AND :b > s                 | A a ab
            p = :a AND s BETWEEN :a AND :b    | a ab b
            p = :a AND begins_with(s, :a)     | a ab
            """)
    void selectsSortKeys(String expression, String selected) {
        KeyRange range = range(expression, TABLE);
        assertThat(Stream.of("A", "a", "ab", "b", "c")
                        .filter(sortKey -> range.contains(List.of(new StringValue("a"), new StringValue(sortKey)))))
                .containsExactly(selected.split(" "));
    }

    @Test
    void ordersTheAttributesOfAWideKey() {
        List<Scalar> equal = List.of(new StringValue("a"), new StringValue("b"), new StringValue("a"));
        assertThat(range("n > :1 AND (s = :a AND q = :b) AND p = :a", WIDE))
                .isEqualTo(new KeyRange(equal, new KeyRange.Bound(NumberValue.of(1), false), null, null));
        assertRefused(() -> range("p = :a AND q > :a", WIDE), "HASH key attributes q must have equality conditions");
        assertRefused(
                () -> range("p = :a AND q = :a AND s > :a AND u = :a", WIDE),
                "RANGE key attributes s, n must have equality conditions");
        assertRefused(() -> range("p = :a AND q = :a AND s = :a AND x = :a", WIDE), "missed key schema element: n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            p = :a OR p = :b                   | Invalid operator used in KeyConditionExpression: OR
            NOT p = :a                         | Invalid operator used in KeyConditionExpression: NOT
            p = :a AND s <> :a                 | Invalid operator used in KeyConditionExpression: <>
            p = :a AND contains(s, :a)         | Invalid operator used in KeyConditionExpression: contains
            p = :a AND size(s) = :1            | KeyConditionExpressions cannot contain nested operations
            p.x = :a                           | KeyConditionExpressions cannot have conditions on nested attributes
            p = s                              | Multiple attribute names used in one condition
            :a = :b                            | No key attribute specified
            p = :a AND begins_with(:a, s)      | begins_with operator must have the key attribute as its first operand
            p = :a AND s > :a AND s < :b       | KeyConditionExpressions must only contain one condition per key
            p = :a AND s = :a AND x = :a       | The number of query conditions (3) exceeds the number of key attributes defined in the schema (2)
            s = :a                             | Query condition missed key schema element: p
            p = :a AND x = :a                  | Query condition missed key schema element: s
            p > :a                             | Query key condition not supported
            p = :true                          | Condition parameter type does not match schema type
            p = :a AND s > :1                  | Condition parameter type does not match schema type
            p = :empty                         | cannot contain an empty string value. Key: p
            p = :a AND begins_with(s, :empty)  | cannot contain an empty string value. Key: s
            """)
    void isRefused(String expression, String message) {
        assertRefused(() -> range(expression, TABLE), message);
    }

    @Test
    void aStartKeyMustLieInTheRange() {
        range("p = :a AND s > :a", TABLE).checkStart(TABLE, item("{'p':{'S':'a'},'s':{'S':'b'}}"));
        assertRefused(
                () -> range("p = :a AND s > :b", TABLE).checkStart(TABLE, item("{'p':{'S':'a'},'s':{'S':'b'}}")),
                "does not match the range key predicate");
        assertRefused(
                () -> range("p = :b", TABLE).checkStart(TABLE, item("{'p':{'S':'a'},'s':{'S':'b'}}")),
                "outside query boundaries");
    }
}
