package dev.quorate.dynamodb.items;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types of attribute values, named as in DynamoDB's JSON. */
public enum AttributeType {
    S,
    N,
    B,
    BOOL,
    NULL,
    SS,
    NS,
    BS,
    L,
    M;

    private static final Map<String, AttributeType> BY_NAME =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(AttributeType::name, type -> type));

    public static @Nullable AttributeType named(String name) {
        return BY_NAME.get(name);
    }

    /** Whether its values have an order, and may be keys. */
    public boolean isScalar() {
        return this == S || this == N || this == B;
    }

    public boolean isSet() {
        return this == SS || this == NS || this == BS;
    }
}
