package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;

import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A set of strings, numbers or binaries.
 *
 * @param members at least one, all of one type, distinct and in ascending order
 */
public record SetValue(List<Scalar> members) implements AttributeValue {
    /**
     * @param members of the type that the set holds, in any order
     * @throws DynamoException if there are none, or one is repeated
     */
    public static SetValue of(AttributeType type, List<Scalar> members) {
        if (members.isEmpty()) {
            // The two spaces are DynamoDB's.
            throw invalidParameter(
                    switch (type) {
                        case SS -> "An string set  may not be empty";
                        case NS -> "An number set  may not be empty";
                        default -> "Binary sets should not be empty";
                    });
        }
        List<Scalar> sorted = new ArrayList<>(members);
        Collections.sort(sorted);
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).equals(sorted.get(i - 1))) {
                String listed = members.stream().map(Scalar::text).toList().toString();
                throw invalidParameter("Input collection "
                        + (type == AttributeType.SS
                                ? listed + " "
                                : type == AttributeType.BS ? listed + "of type BS " : "")
                        + "contains duplicates.");
            }
        }
        return new SetValue(sorted);
    }

    public boolean contains(AttributeValue value) {
        return value.type() == members.get(0).type() && Collections.binarySearch(members, (Scalar) value) >= 0;
    }

    /** @param other has the same type */
    public SetValue union(SetValue other) {
        List<Scalar> all = new ArrayList<>(members);
        other.members.stream().filter(member -> !contains(member)).forEach(all::add);
        Collections.sort(all);
        return new SetValue(all);
    }

    /** Null if no member remains. */
    public @Nullable SetValue without(SetValue other) {
        List<Scalar> rest =
                members.stream().filter(member -> !other.contains(member)).toList();
        return rest.isEmpty() ? null : new SetValue(rest);
    }

    @Override
    public AttributeType type() {
        return switch (members.get(0).type()) {
            case S -> AttributeType.SS;
            case N -> AttributeType.NS;
            default -> AttributeType.BS;
        };
    }

    @Override
    public int size() {
        return members.stream().mapToInt(Scalar::size).sum();
    }

    @Override
    public void writeContent(JsonGenerator json) {
        json.writeStartArray();
        members.forEach(member -> member.writeContent(json));
        json.writeEndArray();
    }
}
