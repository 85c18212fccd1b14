package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.items.KeySchema;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyParametersTest {
    private static final Item KEY = item("{'id':{'S':'k'}}");
    private static final Item ITEM =
            item("{'id':{'S':'k'},'a.b':{'N':'2'},'name':{'S':'abc'},'ss':{'SS':['a','b']},'l':{'L':[{'N':'1'}]}}");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.b  | EQ           | {'N':'2'}            | true
            a.b  | NE           | {'N':'2'}            | false
            gone | NE           | {'N':'2'}            | true
            a.b  | LT           | {'N':'2'}            | false
            a.b  | LE           | {'N':'2'}            | true
            a.b  | GT           | {'N':'2'}            | false
            a.b  | GE           | {'N':'2'}            | true
            a.b  | BETWEEN      | {'N':'1'},{'N':'10'} | true
            a.b  | IN           | {'N':'1'},{'N':'2'}  | true
            name | NULL         | ``                   | false
            name | NOT_NULL     | ``                   | true
            name | BEGINS_WITH  | {'S':'ab'}           | true
            ss   | CONTAINS     | {'S':'a'}            | true
            ss   | NOT_CONTAINS | {'S':'a'}            | false
            ss   | NOT_CONTAINS | {'S':'c'}            | true
            gone | NOT_CONTAINS | {'S':'c'}            | false
            """)
    void operatorsMeanTheSameInWritesAndFilters(String attribute, String operator, String values, boolean holds) {
        String conditions =
                "{'" + attribute + "':{'ComparisonOperator':'" + operator + "','AttributeValueList':[" + values + "]}}";
        assertThat(Requests.read(Expressions.Call.PUT_OR_DELETE, "{'Expected':" + conditions + "}")
                        .allows(ITEM))
                .isEqualTo(holds);
        assertThat(Requests.read(Expressions.Call.SCAN, "{'ScanFilter':" + conditions + "}")
                        .allows(ITEM))
                .isEqualTo(holds);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Expected':{}}                                                                        | true
            {'Expected':{'id':{'Value':{'S':'k'}}}}                                                | true
            {'Expected':{'id':{'Exists':true,'Value':{'S':'x'}}}}                                  | false
            {'Expected':{'id':{'ComparisonOperator':'GT','Value':{'S':'a'}}}}                      | true
            {'Expected':{'id':{'Exists':false},'gone':{'Exists':false}}}                           | false
            {'Expected':{'id':{'Exists':false},'gone':{'Exists':false}},'ConditionalOperator':'OR'} | true
            """)
    void expectedHasShortForms(String json, boolean holds) {
        assertThat(Requests.read(Expressions.Call.UPDATE, json).allows(ITEM)).isEqualTo(holds);
    }

    @Test
    void attributeUpdatesPutAddAndDelete() {
        Update update = Requests.read(Expressions.Call.UPDATE, """
                {'AttributeUpdates':{'x':{'Value':{'S':'x'}},'a.b':{'Action':'ADD','Value':{'N':'1'}},'name':{'Action':'DELETE'},
                 'ss':{'Action':'DELETE','Value':{'SS':['a']}},'l':{'Action':'ADD','Value':{'L':[{'N':'2'}]}}}}""").update();
        assertThat(update.apply(KEY, ITEM))
                .isEqualTo(
                        item(
                                "{'id':{'S':'k'},'x':{'S':'x'},'a.b':{'N':'3'},'ss':{'SS':['b']},'l':{'L':[{'N':'1'},{'N':'2'}]}}"));
        assertRefused(() -> update.apply(KEY, item("{'l':{'S':'x'}}")), "Type mismatch for attribute to update");
    }

    @Test
    void aQueryHasKeyConditionsAFilterAndAttributesToGet() {
        KeySchema keys = new KeySchema(
                List.of(new KeyAttribute("id", AttributeType.S)), List.of(new KeyAttribute("name", AttributeType.S)));
        Expressions query = Requests.read(Expressions.Call.QUERY, """
                {'KeyConditions':{'name':{'ComparisonOperator':'BEGINS_WITH','AttributeValueList':[{'S':'a'}]},'id':{'ComparisonOperator':'EQ','AttributeValueList':[{'S':'k'}]}},
                 'QueryFilter':{'name':{'ComparisonOperator':'NULL'}},'AttributesToGet':['a.b']}""");
        assertThat(query.keyCondition().rangeIn(keys))
                .isEqualTo(new KeyRange(List.of(new StringValue("k")), null, null, new StringValue("a")));
        assertThat(requireNonNull(query.projection()).of(ITEM)).isEqualTo(item("{'a.b':{'N':'2'}}"));
        assertRefused(
                () -> query.checkFilterAvoids(keys),
                "QueryFilter can only contain non-primary key attributes: Primary key attribute: name");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UPDATE | {'Expected':{'a':{}}}                                                        | Value must be provided when Exists is null for Attribute: a
            UPDATE | {'Expected':{'a':{'Exists':true}}}                                           | Value must be provided when Exists is true for Attribute: a
            UPDATE | {'Expected':{'a':{'Exists':false,'Value':{'N':'1'}}}}                        | Value cannot be used when Exists is false for Attribute: a
            UPDATE | {'Expected':{'a':{'Exists':true,'ComparisonOperator':'NULL'}}}               | Exists and ComparisonOperator cannot be used together
            UPDATE | {'Expected':{'a':{'Value':{'N':'1'},'AttributeValueList':[]}}}               | Value and AttributeValueList cannot be used together
            UPDATE | {'Expected':{'a':{'AttributeValueList':[]}}}                                 | AttributeValueList can only be used with a ComparisonOperator
            UPDATE | {'Expected':{'a':{'ComparisonOperator':'EQ'}}}                               | Value or AttributeValueList must be used with ComparisonOperator: EQ
            UPDATE | {'Expected':{'a':{'Exists':false}},'ConditionalOperator':'OR'}               | can only be used when Filter or Expected has two or more elements
            UPDATE | {'ConditionalOperator':'OR'}                                                 | ConditionalOperator cannot be used without Filter or Expected
            UPDATE | {'AttributeUpdates':{'a':{}}}                                                | Only DELETE action is allowed when no attribute value is specified
            UPDATE | {'AttributeUpdates':{'a':{'Action':'ADD','Value':{'S':'a'}}}}                | ADD action is not supported for the type S
            UPDATE | {'AttributeUpdates':{'a':{'Action':'DELETE','Value':{'N':'1'}}}}             | DELETE action with value is not supported for the type N
            SCAN   | {'ScanFilter':{'a':{}}}                                                      | Value null at 'scanFilter.a.member.comparisonOperator'
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'eq'}}}                             | Invalid comparison operator
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'IN'}}}                             | Invalid number of argument(s) for the IN ComparisonOperator
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'NULL','Value':{'N':'1'}}}}         | does not support the parameter ScanFilter.a.Value
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'LT','AttributeValueList':[{'L':[]}]}}}                   | ComparisonOperator LT is not valid for L AttributeValue type
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'BETWEEN','AttributeValueList':[{'N':'1'},{'S':'a'}]}}}   | must be of same type
            SCAN   | {'ScanFilter':{'a':{'ComparisonOperator':'BETWEEN','AttributeValueList':[{'N':'10'},{'N':'9'}]}}}  | lower bound is greater than the upper bound
            QUERY  | {'KeyConditions':{'a':{'ComparisonOperator':'NULL'}}}                        | Attempted conditional constraint is not an indexable operation
            GET    | {'AttributesToGet':['a','a']}                                                | Duplicate value in attribute name: a
            GET    | {'AttributesToGet':[]}                                                       | Member must have length greater than or equal to 1
            """)
    void areRefused(Expressions.Call call, String json, String message) {
        assertRefused(() -> Requests.read(call, json), message);
    }

    @Test
    void boundsTheWorkOfAFilter() {
        String values = String.join(",", Collections.nCopies(4096, "{'N':'1'}"));
        assertRefused(
                () -> Requests.read(
                        Expressions.Call.SCAN,
                        "{'ScanFilter':{'a':{'ComparisonOperator':'IN','AttributeValueList':[" + values + "]}}}"),
                "may number 4096");
    }
}
