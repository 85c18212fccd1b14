package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.items.Item;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectionTest {
    private static final Item ITEM = item(
            "{'id':{'S':'k'},'a.b':{'N':'1'},'m':{'M':{'x':{'N':'1'},'y':{'N':'2'}}},'l':{'L':[{'S':'p'},{'S':'q'},{'M':{'x':{'N':'3'},'y':{'N':'4'},'z':{'N':'5'}}}]}}");

    private static Projection parse(String expression) {
        return requireNonNull(Requests.parse(Expressions.Call.GET, "ProjectionExpression", expression)
                .projection());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            #dotted, gone                | {'a.b':{'N':'1'}}
            m.y, m.p, m.q                | {'m':{'M':{'y':{'N':'2'}}}}
            l[2].z, l[7], l[0], l[2].x   | {'l':{'L':[{'S':'p'},{'M':{'x':{'N':'3'},'z':{'N':'5'}}}]}}
            m.gone, l[0].x, id[0], a.b   | {}
            m[0], l.x                    | {}
            """)
    void keepsWhatItNames(String expression, String projected) {
        assertThat(parse(expression).of(ITEM)).isEqualTo(item(projected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b        | Syntax error; token: "b", near: "a b"
            a, :x      | Syntax error; token: ":x"
            a, name    | Attribute name is a reserved keyword; reserved keyword: name
            a, b, a    | Two document paths overlap
            a[0], a.b  | Two document paths conflict
            """)
    void isRefused(String expression, String message) {
        assertRefused(() -> parse(expression), "Invalid ProjectionExpression: " + message);
    }
}
