package dev.quorate.dynamodb.requests;

/** The errors with which the gateway answers. Clients choose the class of their exception, and whether they retry, by the name and the status. */
public enum ErrorType {
    ACCESS_DENIED("com.amazon.coral.service#AccessDeniedException", 400),
    CONDITIONAL_CHECK_FAILED("com.amazonaws.dynamodb.v20120810#ConditionalCheckFailedException", 400),
    IDEMPOTENT_PARAMETER_MISMATCH("com.amazonaws.dynamodb.v20120810#IdempotentParameterMismatchException", 400),
    INCOMPLETE_SIGNATURE("com.amazon.coral.service#IncompleteSignatureException", 400),
    INTERNAL_SERVER_ERROR("com.amazonaws.dynamodb.v20120810#InternalServerError", 500),
    INVALID_SIGNATURE("com.amazon.coral.service#InvalidSignatureException", 400),
    LIMIT_EXCEEDED("com.amazonaws.dynamodb.v20120810#LimitExceededException", 400),
    MISSING_AUTHENTICATION_TOKEN("com.amazon.coral.service#MissingAuthenticationTokenException", 400),
    REQUEST_ENTITY_TOO_LARGE("com.amazon.coral.service#RequestEntityTooLargeException", 413),
    RESOURCE_IN_USE("com.amazonaws.dynamodb.v20120810#ResourceInUseException", 400),
    RESOURCE_NOT_FOUND("com.amazonaws.dynamodb.v20120810#ResourceNotFoundException", 400),
    SERIALIZATION("com.amazon.coral.service#SerializationException", 400),
    TABLE_NOT_FOUND("com.amazonaws.dynamodb.v20120810#TableNotFoundException", 400),
    THROTTLING("com.amazon.coral.availability#ThrottlingException", 400),
    TRANSACTION_CANCELED("com.amazonaws.dynamodb.v20120810#TransactionCanceledException", 400),
    TRANSACTION_CONFLICT("com.amazonaws.dynamodb.v20120810#TransactionConflictException", 400),
    TRANSACTION_IN_PROGRESS("com.amazonaws.dynamodb.v20120810#TransactionInProgressException", 400),
    UNKNOWN_OPERATION("com.amazon.coral.service#UnknownOperationException", 400),
    UNRECOGNIZED_CLIENT("com.amazon.coral.service#UnrecognizedClientException", 400),
    VALIDATION("com.amazon.coral.validate#ValidationException", 400);

    private final String wireName;
    private final int status;

    ErrorType(String wireName, int status) {
        this.wireName = wireName;
        this.status = status;
    }

    /** The value of {@code __type} in an answer. */
    public String wireName() {
        return wireName;
    }

    /** The name without its namespace, such as {@code ValidationException}. */
    public String shortName() {
        return wireName.substring(wireName.indexOf('#') + 1);
    }

    /** The status of HTTP. */
    public int status() {
        return status;
    }

    /** DynamoDB's service model spells this member differently for a few errors, and some SDKs read only that spelling. */
    String messageMember() {
        return switch (this) {
            case ACCESS_DENIED,
                    IDEMPOTENT_PARAMETER_MISMATCH,
                    SERIALIZATION,
                    TRANSACTION_CANCELED,
                    TRANSACTION_IN_PROGRESS -> "Message";
            default -> "message";
        };
    }
}
