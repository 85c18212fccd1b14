package dev.quorate.dynamodb.comparison;

/** Something that serves DynamoDB's API. */
public interface Endpoint {
    Answer call(String operation, byte[] body);
}
