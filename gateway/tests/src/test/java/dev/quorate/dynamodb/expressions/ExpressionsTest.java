package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SCAN            | {'FilterExpression':'a=b','ExpressionAttributeNames':{'#b':'b','#a':'a'}}  | Value provided in ExpressionAttributeNames unused in expressions: keys: {#a, #b}
            SCAN            | {'FilterExpression':'a=b','ExpressionAttributeValues':{':v':{'N':'1'}}}    | Value provided in ExpressionAttributeValues unused in expressions: keys: {:v}
            SCAN            | {'FilterExpression':'a=b','ExpressionAttributeNames':{}}                   | ExpressionAttributeNames must not be empty
            SCAN            | {'FilterExpression':'a=b','ExpressionAttributeNames':{'#a-b':'a'}}         | ExpressionAttributeNames contains invalid key: Syntax error; key: "#a-b"
            SCAN            | {'FilterExpression':'#a=b','ExpressionAttributeNames':{'#a':''}}           | ExpressionAttributeNames contains invalid value: Empty attribute name for key #a
            SCAN            | {'FilterExpression':'a=:v','ExpressionAttributeValues':{':v':{'BS':[]}}}   | Binary sets should not be empty for key :v
            SCAN            | {'ExpressionAttributeValues':{':v':{'N':'1'}}}                             | ExpressionAttributeValues can only be specified when using expressions
            SCAN            | {'FilterExpression':'a=b','AttributesToGet':['a']}                         | Non-expression parameters: {AttributesToGet} Expression parameters: {FilterExpression}
            SCAN            | {'ConditionExpression':'a=b'}                                              | does not support the parameter ConditionExpression
            UPDATE          | {'UpdateExpression':'REMOVE a','Expected':{}}                              | Can not use both expression and non-expression parameters in the same request
            QUERY           | {'KeyConditions':{}}                                                       | Either the KeyConditions or KeyConditionExpression parameter must be specified
            GET             | {'ProjectionExpression':'a','ExpressionAttributeValues':{}}                | does not support the parameter ExpressionAttributeValues
            TRANSACT_GET    | {'AttributesToGet':['a']}                                                  | does not support the parameter AttributesToGet
            TRANSACT_UPDATE | {'ConditionExpression':'a=b'}                                              | Value null at 'updateExpression'
            TRANSACT_CONDITION_CHECK | {}                                                                | Value null at 'conditionExpression'
            """)
    void refusesParametersThatDoNotFitTogether(Expressions.Call call, String json, String message) {
        assertRefused(() -> Requests.read(call, json), message);
    }

    @Test
    void expressionsShareTheirPlaceholders() {
        Expressions query = Requests.read(Expressions.Call.QUERY, """
                {'KeyConditionExpression':'#p = :v','FilterExpression':'#f.x = :w','ProjectionExpression':'#g',
                 'ExpressionAttributeNames':{'#p':'p','#f':'f','#g':'g'},'ExpressionAttributeValues':{':v':{'S':'a'},':w':{'N':'1'}}}""");
        assertThat(requireNonNull(query.projection()).attributes()).containsExactly("g");
        assertRefused(
                () -> query.checkFilterAvoids(
                        new KeySchema(List.of(new KeyAttribute("f", AttributeType.S)), List.of())),
                "Filter Expression can only contain non-primary key attributes: Primary key attribute: f");
    }

    @Test
    void boundsThePlaceholders() {
        String large = "{'S':'" + "x".repeat(1 << 20) + "'}";
        assertRefused(
                () -> Requests.read(
                        Expressions.Call.SCAN,
                        "{'FilterExpression':':a=:b','ExpressionAttributeValues':{':a':" + large + ",':b':" + large
                                + "}}"),
                "exceed 2097152 bytes");
        assertRefused(
                () -> Requests.read(
                        Expressions.Call.GET,
                        "{'ProjectionExpression':'a','ExpressionAttributeNames':{'#" + "n".repeat(255) + "':'a'}}"),
                "The key has 256 bytes, and may have 255");
    }
}
