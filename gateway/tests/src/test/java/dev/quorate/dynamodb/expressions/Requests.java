package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.body;
import static java.util.stream.Collectors.joining;

import dev.quorate.dynamodb.requests.Parameters;
import java.util.Map;
import java.util.regex.Pattern;

/** Makes a request of an expression, with those of some fixed placeholders that it uses. */
final class Requests {
    private static final Map<String, String> NAMES = Map.of("#name", "'name'", "#dotted", "'a.b'", "#n", "'n'");

    private static final Map<String, String> VALUES = Map.ofEntries(
            Map.entry(":1", "{'N':'1'}"),
            Map.entry(":2", "{'N':'2.0'}"),
            Map.entry(":10", "{'N':'10'}"),
            Map.entry(":a", "{'S':'a'}"),
            Map.entry(":b", "{'S':'b'}"),
            Map.entry(":empty", "{'S':''}"),
            Map.entry(":SS", "{'S':'SS'}"),
            Map.entry(":byte", "{'B':'AQ=='}"),
            Map.entry(":true", "{'BOOL':true}"),
            Map.entry(":null", "{'NULL':true}"),
            Map.entry(":ba", "{'SS':['b','a']}"),
            Map.entry(":bc", "{'SS':['b','c']}"),
            Map.entry(":list", "{'L':[{'N':'1'}]}"),
            Map.entry(":map", "{'M':{'x':{'N':'1'}}}"));

    private static final Pattern PLACEHOLDER = Pattern.compile("[#:]\\w+");

    private Requests() {}

    static Expressions read(Expressions.Call call, String json) {
        return Parameters.read(body(json), request -> Expressions.read(request, call));
    }

    static Expressions parse(Expressions.Call call, String parameter, String expression) {
        return read(
                call,
                "{'" + parameter + "':'" + expression + "'" + used(expression, "ExpressionAttributeNames", NAMES)
                        + used(expression, "ExpressionAttributeValues", VALUES) + "}");
    }

    private static String used(String expression, String parameter, Map<String, String> defined) {
        String entries = PLACEHOLDER
                .matcher(expression)
                .results()
                .map(match -> match.group())
                .filter(defined::containsKey)
                .distinct()
                .map(key -> "'" + key + "':" + defined.get(key))
                .collect(joining(","));
        return entries.isEmpty() ? "" : ",'" + parameter + "':{" + entries + "}";
    }
}
