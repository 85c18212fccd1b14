package dev.quorate.dynamodb;

import static dev.quorate.dynamodb.Examples.body;

import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.TableCreation;
import dev.quorate.dynamodb.tables.TableDefinition;

/** Definitions for tests. */
public final class Tables {
    /** A request of {@code CreateTable} with both kinds of indexes. */
    public static final String ORDERS = """
            {'TableName':'orders','BillingMode':'PAY_PER_REQUEST','Tags':[{'Key':'team','Value':'shop'}],
             'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'},
              {'AttributeName':'a/b~','AttributeType':'S'},{'AttributeName':'code','AttributeType':'B'}],
             'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
             'LocalSecondaryIndexes':[{'IndexName':'by-code','Projection':{'ProjectionType':'KEYS_ONLY'},
              'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'code','KeyType':'RANGE'}]}],
             'GlobalSecondaryIndexes':[{'IndexName':'by-ab','Projection':{'ProjectionType':'INCLUDE','NonKeyAttributes':['x']},
              'KeySchema':[{'AttributeName':'a/b~','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}]}]}""";

    private Tables() {}

    public static TableCreation creation(String request) {
        return Parameters.read(body(request), TableCreation::read);
    }

    public static TableDefinition active(String request) {
        return creation(request)
                .define(null, "5f0c2b1e-0000-4000-8000-000000000001", 1_800_000_000_123L)
                .created(7);
    }
}
