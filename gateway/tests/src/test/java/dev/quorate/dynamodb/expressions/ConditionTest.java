package dev.quorate.dynamodb.expressions;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue.BinaryValue;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConditionTest {
    private static final Item ITEM = item("""
            {'n':{'N':'2'},'s':{'S':'a😀'},'b':{'B':'AQID'},'t':{'BOOL':true},'z':{'NULL':true},'ss':{'SS':['a','b']},'ns':{'NS':['1','2']},
             'l':{'L':[{'N':'1'},{'M':{'x':{'N':'1'}}}]},'m':{'M':{'x':{'N':'1'}}},'name':{'S':'b'},'a.b':{'N':'1'}}""");

    private static Expressions parse(String expression) {
        return Requests.parse(Expressions.Call.PUT_OR_DELETE, "ConditionExpression", expression);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n = :2",
                "n <> :1",
                "n <> :a",
                "gone <> :1",
                "n < :10",
                "n <= :2",
                "n >= :2",
                ":1 < n",
                "s > :a",
                "s < #name",
                "b > :byte",
                "m.x < n",
                "t = :true",
                "z = :null",
                "ss = :ba",
                "m = :map",
                "l[1] = m",
                "l[1].x = :1",
                "l [ 0 ] = :1",
                "#dotted = :1",
                "n BETWEEN :2 AND :10",
                "n between :1 and n",
                "n IN (:a, gone, :2)",
                "(n) in ((:2))",
                "attribute_exists(z)",
                "attribute_not_exists(l[2])",
                "attribute_not_exists(n.x)",
                "attribute_not_exists(m[0])",
                "attribute_type(ss, :SS)",
                "begins_with(s, :a)",
                "begins_with(b, :byte)",
                "begins_with(s, :empty)",
                "contains(s, :a)",
                "contains(b, :byte)",
                "contains(ss, :b)",
                "contains(ns, :2)",
                "contains(l, :map)",
                "contains(:ba, #name)",
                "size(ss) = :2",
                "size (l) = n",
                "size(m) = :1",
                "size(s) = size(b)",
                "size(n) <> :1",
                "n = :1 AND n = :1 OR n = :2",
                "n = :2 OR n = :1 AND n = :1",
                "NOT n = :2 OR n = :2",
                "NOT NOT n = :2",
                "((n = :2)AND(NOT (n = :1)))"
            })
    void holds(String expression) {
        assertThat(parse(expression).allows(ITEM)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n = :1",
                "n <> :2",
                "gone = lost",
                "gone < :1",
                "n > :2",
                "n < :a",
                "n >= :a",
                "m >= l[1]",
                "ss = :bc",
                "l = :list",
                "a.b = :1",
                "n BETWEEN :10 AND :10",
                "n BETWEEN :1 AND gone",
                "n BETWEEN :a AND :b",
                "n IN (:1)",
                "gone IN (lost)",
                "attribute_exists(gone)",
                "attribute_not_exists(z)",
                "attribute_type(ns, :SS)",
                "begins_with(s, :b)",
                "begins_with(b, :a)",
                "contains(s, :b)",
                "contains(ns, :a)",
                "contains(ss, :ba)",
                "contains(m, :1)",
                "contains(n, :2)",
                "contains(s, gone)",
                "size(n) >= :1",
                "size(gone) < :1",
                "(n = :2 OR n = :1) AND n = :1",
                "NOT n = :1 AND n = :1"
            })
    void fails(String expression) {
        assertThat(parse(expression).allows(ITEM)).isFalse();
    }

    @Test
    void anAbsentItemHasNoAttributes() {
        assertThat(parse("attribute_not_exists(id)").allows(null)).isTrue();
        assertThat(parse("n = :2").allows(null)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                           | The expression can not be empty;
            ` `                          | Syntax error; token: "<EOF>", near: " "
            n =                          | Syntax error; token: "<EOF>", near: "="
            (n = :1                      | Syntax error; token: "<EOF>", near: ":1"
            n = :1) OR                   | Syntax error; token: ")", near: ":1) OR"
            n == :1                      | Syntax error; token: "=", near: "== :1"
            n > 42                       | Syntax error; token: "42", near: "> 42"
            n 😀 :1                      | Syntax error; token: "😀", near: "n 😀 :1"
            _id = :1                     | Syntax error; token: "_", near: "_id"
            l[00] = :1                   | Syntax error; token: "0", near: "00]"
            n + :1 = :2                  | Syntax error; token: "+"
            attribute_exists(n,)         | Syntax error; token: ")", near: ",)"
            (n)                          | Syntax error; token: ")"
            ((n = :1))                   | The expression has redundant parentheses;
            n = ((:1))                   | The expression has redundant parentheses;
            m.Name = :1                  | Attribute name is a reserved keyword; reserved keyword: Name
            size = :1                    | Attribute name is a reserved keyword; reserved keyword: size
            m.#x = :1                    | An expression attribute name used in the document path is not defined; attribute name: #x
            n = :x                       | An expression attribute value used in expression is not defined; attribute value: :x
            l[2147483648] = :1           | List index is not within the allowable range; index: [2147483648]
            Contains(s, :a)              | Invalid function name; function: Contains
            size(s)                      | The function is not allowed to be used this way in an expression; function: size
            contains(s, :a) = :true      | The function is not allowed to be used this way in an expression; function: contains
            if_not_exists(n, :1) = :1    | The function is not allowed in a condition expression; function: if_not_exists
            begins_with(s)               | Incorrect number of operands for operator or function; operator or function: begins_with, number of operands: 1
            begins_with(s, :1)           | Incorrect operand type for operator or function; operator or function: begins_with, operand type: N
            n < :true                    | Incorrect operand type for operator or function; operator or function: <, operand type: BOOL
            size(:1) = n                 | Incorrect operand type for operator or function; operator or function: size, operand type: N
            attribute_exists(:a)         | Operator or function requires a document path; operator or function: attribute_exists
            attribute_type(n, :a)        | Invalid attribute type name found; type: a,
            n = #n                       | The first operand must be distinct from the remaining operands for this operator or function; operator: =, first operand: [n]
            n BETWEEN :1 AND :a          | The BETWEEN operator requires same data type for lower and upper bounds; lower bound operand: AttributeValue: {N:1}, upper
            n BETWEEN :10 AND :2         | The BETWEEN operator requires upper bound to be greater than or equal to lower bound;
            """)
    void isRefused(String expression, String message) {
        assertRefused(() -> parse(expression), "Invalid ConditionExpression: " + message);
    }

    @Test
    void keepsItsLimits() {
        parse("n = :1" + " ".repeat(4090));
        assertRefused(
                () -> parse("n = :1" + " ".repeat(4091)),
                "Expression size has exceeded the maximum allowed size; expression size: 4097");
        parse("n IN (" + ":1,".repeat(99) + ":1)");
        assertRefused(() -> parse("n IN (" + ":1,".repeat(100) + ":1)"), "too many operands; number of operands: 101");
        parse("n=:1 OR ".repeat(149) + "NOT n=:1");
        assertRefused(() -> parse("n=:1 OR ".repeat(150) + "n=:1"), "too many operators; operator count: 301");
        parse("m" + ".x".repeat(31) + " = :1");
        assertRefused(() -> parse("m" + "[0]".repeat(32) + " = :1"), "too many nesting levels; nesting levels: 33");
    }

    @Test
    void noNestingOverflowsASmallStack() throws Exception {
        FutureTask<Boolean> nested = new FutureTask<>(() -> {
            assertRefused(() -> parse("(".repeat(4096)), "Syntax error");
            assertRefused(() -> parse("n=" + "(".repeat(4094)), "Syntax error");
            assertRefused(() -> parse("(".repeat(2046) + "n=:1" + ")".repeat(2046)), "redundant parentheses");
            assertRefused(() -> parse("(".repeat(1300) + "n=:1" + ")a".repeat(1300)), "too many operators");
            assertRefused(() -> parse("NOT ".repeat(1024)), "too many operators");
            assertRefused(() -> parse("f(".repeat(2048)), "too many operators");
            return parse("(NOT ".repeat(299) + "((n)=:1)" + ")".repeat(299)).allows(ITEM);
        });
        new Thread(null, nested, "small stack", 320 << 10).start();
        assertThat(nested.get()).isTrue();
    }

    @Test
    void namesTheAttributesThatItReads() {
        assertThat(requireNonNull(parse("NOT m.x = :1 AND (size(l[0]) > n OR #name IN (s, n))")
                                .condition())
                        .attributes())
                .containsExactly("m", "l", "n", "name", "s");
    }

    @Test
    void searchesAsTheJdkDoes() {
        forEachSeed(1000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Function<Integer, String> text = length ->
                    random.ints(length, 0, 8).mapToObj(i -> i == 0 ? "é" : "a").collect(joining());
            String whole = text.apply(random.nextInt(80));
            String part = text.apply(random.nextInt(24));
            assertThat(Substrings.contains(new StringValue(whole), new StringValue(part)))
                    .isEqualTo(whole.contains(part));
            assertThat(Substrings.contains(
                            new BinaryValue(ByteString.copyFromUtf8(whole)),
                            new BinaryValue(ByteString.copyFromUtf8(part))))
                    .isEqualTo(whole.contains(part));
        });
    }
}
