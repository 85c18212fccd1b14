package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.Tables;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.ErrorType;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableCreationTest {
    /** Each case replaces the first match of a pattern in a valid request. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'orders'                       | 'or'                               | Value 'or' at 'tableName' failed to satisfy constraint: Member must have length greater than or equal to 3
            'orders'                       | 'ordérs'                           | Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+
            'BillingMode':'PAY_PER_REQUEST', | ``                               | ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED
            'BillingMode':'PAY_PER_REQUEST' | 'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1} | ProvisionedThroughput must be specified for index: by-ab
            'BillingMode':'PAY_PER_REQUEST' | 'OnDemandThroughput':{'MaxReadRequestUnits':1} | MaxReadRequestUnits for OnDemandThroughput cannot be specified
            'Tags'                         | 'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1},$0 | Neither ReadCapacityUnits nor WriteCapacityUnits
            'IndexName':'by-ab'            | 'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1},$0 | should not be specified for index: by-ab
            'IndexName':'by-code'          | 'OnDemandThroughput':{},$0         | does not support the parameter LocalSecondaryIndexes.1.OnDemandThroughput
            'Tags'                         | 'StreamSpecification':{'StreamEnabled':true},$0 | parameter StreamSpecification; read the change feed
            'Tags'                         | 'SSESpecification':{'Enabled':true},$0 | parameter SSESpecification; encrypt the disks
            'Tags'                         | 'VectorIndexes':[],$0              | parameter VectorIndexes;
            'AttributeType':'B'            | 'AttributeType':'L'                | at 'attributeDefinitions.4.member.attributeType' failed to satisfy constraint: Member must satisfy enum value set: [B, N, S]
            'code','AttributeType'         | 'p','AttributeType'                | Duplicate AttributeName
            'code','AttributeType'         | 'kode','AttributeType'             | Some index key attributes are not defined in AttributeDefinitions. Keys: [p, code]
            'code','KeyType'               | 's','KeyType'                      | Some AttributeDefinitions are not used
            'HASH'                         | 'RANGE'                            | The first KeySchemaElement is not a HASH key type
            'RANGE'                        | 'HASH'                             | The second KeySchemaElement is not a RANGE key type
            's','KeyType'                  | 'p','KeyType'                      | Both the Hash Key and the Range Key element in the KeySchema have the same name
            ,.'AttributeName':'s','KeyType':'RANGE'. | ``                       | Table KeySchema does not have a range key
            ,.'AttributeName':'code','KeyType':'RANGE'. | ``                    | Index KeySchema does not have a range key for index: by-code
            'p'(,'KeyType':'HASH'.,.'AttributeName':'code') | 's'$1             | index hash key: s, table hash key: p
            'by-code'                      | 'by-ab'                            | Duplicate index name: by-ab
            'KEYS_ONLY'                    | 'INCLUDE'                          | ProjectionType is INCLUDE, but NonKeyAttributes is not specified
            'INCLUDE'                      | 'ALL'                              | ProjectionType is ALL, but NonKeyAttributes is specified
            'ProjectionType':'KEYS_ONLY'   | ``                                 | Unknown ProjectionType: null
            """)
    void isRefused(String pattern, String replacement, String message) {
        assertRefused(() -> Tables.creation(Tables.ORDERS.replaceFirst(pattern, replacement)), message);
    }

    /** Parsed indexes need several times the memory of their JSON. */
    @Test
    void countsIndexesBeforeItReadsThem() {
        String tooMany = "{},".repeat(20);

        assertRefused(
                () -> Tables.creation(Tables.ORDERS.replace("Indexes':[", "Indexes':[" + tooMany)),
                "Number of LocalSecondaryIndexes exceeds per-table limit of 5");
        assertRefused(
                () -> Tables.creation(
                        Tables.ORDERS.replace("'GlobalSecondaryIndexes':[", "'GlobalSecondaryIndexes':[" + tooMany)),
                "GlobalSecondaryIndex count exceeds the per-table limit of 20");
    }

    @Test
    void takesFeaturesThatAreTurnedOffAndAnArn() {
        String request = Tables.ORDERS.replace(
                "'orders'",
                "'arn:aws:dynamodb:eu-west-1:123456789012:table/orders','StreamSpecification':{'StreamEnabled':false},'SSESpecification':{'Enabled':false}");
        assertThat(Tables.creation(request)).isEqualTo(Tables.creation(Tables.ORDERS));
    }

    @Test
    void aGlobalIndexHasUpToFourAttributesOfEachKind() {
        KeySchema keys = withIndexes(1, "HHHHRRRR", 0).indexes().get(0).keys();
        assertThat(keys.partition()).extracting(KeyAttribute::name).containsExactly("k0", "k1", "k2", "k3");
        assertThat(keys.sort()).extracting(KeyAttribute::name).containsExactly("k4", "k5", "k6", "k7");
        assertRefused(() -> withIndexes(1, "HHHHHR", 0), "exceeds the maximum allowed number of HASH key attributes");
        assertRefused(() -> withIndexes(1, "HRH", 0), "All HASH key attributes must precede RANGE key attributes");
    }

    @Test
    void limitsIndexesAndTheirAttributes() {
        assertThat(withIndexes(20, "H", 5).indexes()).hasSize(20);
        assertRefused(() -> withIndexes(21, "H", 0), "GlobalSecondaryIndex count exceeds the per-table limit of 20");
        assertRefused(() -> withIndexes(17, "H", 6), "exceeds limit of 100, number of projected attributes:102");
        assertRefused(
                () -> Tables.creation(Tables.ORDERS.replace("a/b~", "/".repeat(255))),
                "a path of 513 bytes, and Quorate allows 512");
    }

    private static TableCreation withIndexes(int count, String keyTypes, int included) {
        String keys = list(
                keyTypes.length(),
                i -> "{'AttributeName':'k" + i + "','KeyType':'" + (keyTypes.charAt(i) == 'H' ? "HASH" : "RANGE")
                        + "'}");
        String projection =
                included == 0 ? "'ALL'" : "'INCLUDE','NonKeyAttributes':" + list(included, i -> "'x" + i + "'");
        return Tables.creation(
                "{'TableName':'wide','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k0','KeyType':'HASH'}],'AttributeDefinitions':"
                        + list(keyTypes.length(), i -> "{'AttributeName':'k" + i + "','AttributeType':'S'}")
                        + ",'GlobalSecondaryIndexes':"
                        + list(
                                count,
                                i -> "{'IndexName':'index" + i + "','KeySchema':" + keys
                                        + ",'Projection':{'ProjectionType':" + projection + "}}")
                        + "}");
    }

    private static String list(int length, Function<Integer, String> element) {
        return IntStream.range(0, length).boxed().map(element).collect(joining(",", "[", "]"));
    }

    @Test
    void takesTheNameOfADeletedTableOnly() {
        TableDefinition old = Tables.active(Tables.ORDERS);
        assertRefused(
                () -> Tables.creation(Tables.ORDERS).define(old.deleting(), "id", 0),
                ErrorType.RESOURCE_IN_USE,
                "Table already exists: orders");
        assertThat(Tables.creation(Tables.ORDERS).define(old.deleted(), "id", 0).followsOther())
                .isFalse();
    }

    @Test
    void waitsAfterATableWithOtherKeysOrATimeToLive() {
        TableDefinition old = Tables.active(Tables.ORDERS).deleted();
        assertThat(Tables.creation(Tables.ORDERS.replace("'N'", "'S'"))
                        .define(old, "id", 0)
                        .followsOther())
                .isTrue();
        TableDefinition expiring = old.withTimeToLive(new TimeToLive(TimeToLive.Status.DISABLING, "ttl", ""));
        assertThat(Tables.creation(Tables.ORDERS).define(expiring, "id", 0).followsOther())
                .isTrue();
    }
}
