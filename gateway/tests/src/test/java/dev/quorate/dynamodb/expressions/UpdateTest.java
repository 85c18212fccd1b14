package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateTest {
    private static final Item KEY = item("{'id':{'S':'k'}}");
    private static final String OLD =
            "{'id':{'S':'k'},'n':{'N':'5'},'ss':{'SS':['a','b']},'m':{'M':{'x':{'S':'x'},'y':{'S':'y'}}},'l':{'L':[{'S':'p'},{'SS':['a']},{'S':'r'}]}}";

    private static Update parse(String expression) {
        return Requests.parse(Expressions.Call.UPDATE, "UpdateExpression", expression)
                .update();
    }

    private static Item apply(String expression, Item old) {
        return requireNonNull(parse(expression).apply(KEY, old));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SET a = :1, #dotted = :a                        | {'a':{'N':'1'},'a.b':{'S':'a'}}                                     |
            set n = m.x, m.x = n                            | {'n':{'S':'x'},'m':{'M':{'x':{'N':'5'},'y':{'S':'y'}}}}             |
            SET n = :1 - n, a = (n + :10)                   | {'n':{'N':'-4'},'a':{'N':'15'}}                                     |
            SET n = if_not_exists(n, gone) + :1             | {'n':{'N':'6'}}                                                     |
            SET a = list_append(if_not_exists(a, :list), :list) | {'a':{'L':[{'N':'1'},{'N':'1'}]}}                               |
            SET l[9] = :b, l[5] = :a, l[0] = :1             | {'l':{'L':[{'N':'1'},{'SS':['a']},{'S':'r'},{'S':'a'},{'S':'b'}]}}  |
            REMOVE l[0], l[1], l[4] SET l[2] = :a, l[3] = :b | {'l':{'L':[{'S':'a'},{'S':'b'}]}}                                  |
            REMOVE n, gone, m.x, m.gone                     | {'m':{'M':{'y':{'S':'y'}}}}                                         | n
            ADD n :2, a :2, ss :bc, b :bc                   | {'n':{'N':'7'},'a':{'N':'2'},'ss':{'SS':['a','b','c']},'b':{'SS':['b','c']}} |
            DELETE ss :bc, gone :bc                         | {'ss':{'SS':['a']}}                                                 |
            DELETE ss :ba, l[1] :ba                         | {'l':{'L':[{'S':'p'},{'S':'r'}]}}                                   | ss
            """)
    void changesOnlyWhatItNames(String expression, String changed, @Nullable String removed) {
        Item old = item(OLD);
        Map<String, AttributeValue> expected = new HashMap<>(old.attributes());
        expected.putAll(item(changed).attributes());
        expected.remove(removed);

        assertThat(apply(expression, old)).isEqualTo(new Item(expected));
        assertThat(old).isEqualTo(item(OLD));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET a = gone                 | The provided expression refers to an attribute that does not exist in the item
            SET a = n + gone             | The provided expression refers to an attribute that does not exist in the item
            SET a = n + m                | An operand in the update expression has an incorrect data type
            SET a = list_append(l, ss)   | An operand in the update expression has an incorrect data type
            ADD ss :1                    | An operand in the update expression has an incorrect data type
            DELETE n :ba                 | An operand in the update expression has an incorrect data type
            SET gone.x = :1              | The document path provided in the update expression is invalid for update
            SET m[0] = :1                | The document path provided in the update expression is invalid for update
            SET l.x = :1                 | The document path provided in the update expression is invalid for update
            REMOVE l[7].x                | The document path provided in the update expression is invalid for update
            """)
    void isRefusedByTheItem(String expression, String message) {
        Update update = parse(expression);
        assertRefused(() -> update.apply(KEY, item(OLD)), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a = :1                         | Syntax error; token: "a", near: "a ="
            SET a < :1                     | Syntax error; token: "<"
            SET a = :1,                    | Syntax error; token: "<EOF>", near: ","
            SET a = n + :1 + :2            | Syntax error; token: "+", near: ":1 + :2"
            ADD a n                        | Syntax error; token: "n", near: "a n"
            SET a = :1 REMOVE b SET c = :1 | The "SET" section can only be used once in an update expression;
            SET a = ((n))                  | The expression has redundant parentheses;
            SET a = size(l)                | The function is not allowed in an update expression; function: size
            SET a = n + :a                 | Incorrect operand type for operator or function; operator or function: +, operand type: S
            SET a = list_append(l, :ba)    | Incorrect operand type for operator or function; operator or function: list_append, operand type: SS
            SET a = if_not_exists(:1, :2)  | Operator or function requires a document path; operator or function: if_not_exists
            ADD l :list                    | Incorrect operand type for operator or function; operator: ADD, operand type: LIST
            DELETE n :1                    | Incorrect operand type for operator or function; operator: DELETE, operand type: NUMBER
            SET n = :1 REMOVE #n           | Two document paths overlap with each other; must remove or rewrite one of these paths; path one: [n], path two: [n]
            REMOVE l[0].x, l               | Two document paths overlap with each other; must remove or rewrite one of these paths; path one: [l, [0], x], path two: [l]
            REMOVE m, m.x                  | Two document paths overlap with each other; must remove or rewrite one of these paths; path one: [m], path two: [m, x]
            REMOVE m.x, m[0]               | Two document paths conflict with each other; must remove or rewrite one of these paths; path one: [m, x], path two: [m, [0]]
            """)
    void isRefusedAsWritten(String expression, String message) {
        assertRefused(() -> parse(expression), "Invalid UpdateExpression: " + message);
    }

    @Test
    void leavesTheKeyAlone() {
        KeySchema keys = new KeySchema(List.of(new KeyAttribute("id", AttributeType.S)), List.of());
        parse("SET m.id = id").checkKeeps(keys);
        assertRefused(
                () -> parse("REMOVE id").checkKeeps(keys),
                "Cannot update attribute id. This attribute is part of the key");
    }

    @Test
    void createsAnItemUnlessItOnlyRemoves() {
        assertThat(parse("ADD n :1 REMOVE a").apply(KEY, null)).isEqualTo(item("{'id':{'S':'k'},'n':{'N':'1'}}"));
        assertThat(Requests.read(Expressions.Call.UPDATE, "{}").update().apply(KEY, null))
                .isEqualTo(KEY);
        assertThat(parse("REMOVE a DELETE ss :ba").apply(KEY, null)).isNull();
    }

    @Test
    void returnsOnlyTheUpdatedParts() {
        String expression = "SET m.x = :a, l[2] = :b, a = :1 REMOVE n";
        assertThat(parse(expression).updatedIn(item(OLD)))
                .isEqualTo(item("{'m':{'M':{'x':{'S':'x'}}},'l':{'L':[{'S':'r'}]},'n':{'N':'5'}}"));
        assertThat(parse(expression).updatedIn(apply(expression, item(OLD))))
                .isEqualTo(item("{'m':{'M':{'x':{'S':'a'}}},'l':{'L':[{'S':'b'}]},'a':{'N':'1'}}"));
    }

    @Test
    void keepsTheLimitsOfItems() {
        Item large = new Item(Map.of("l", new ListValue(List.of(new StringValue("x".repeat(Item.MAX_BYTES - 7))))));
        assertThat(apply("SET a = :true", large).size()).isEqualTo(Item.MAX_BYTES);
        for (String expression : List.of("SET ab = :true", "SET a = l, b = l", "SET l = list_append(l, l)")) {
            assertRefused(() -> apply(expression, large), "Item size to update has exceeded the maximum allowed size");
        }
        Item deep = item("{'m':{'M':{}},'d':" + "{'L':[".repeat(31) + "{'N':'1'}" + "]}".repeat(31) + "}");
        apply("SET e = d, m.e = d[0]", deep);
        assertRefused(() -> apply("SET m.e = d", deep), "Nesting Levels have exceeded supported limits");
    }
}
