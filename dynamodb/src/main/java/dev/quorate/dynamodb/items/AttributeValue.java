package dev.quorate.dynamodb.items;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.requests.Json;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/**
 * The value of an attribute. Each value has one representation, so {@code equals} is DynamoDB's equality. A list or a map keeps the collection that it is given,
 * which nobody may change afterwards.
 */
public sealed interface AttributeValue extends Json.Content
        permits AttributeValue.Scalar,
                AttributeValue.BooleanValue,
                AttributeValue.NullValue,
                AttributeValue.ListValue,
                AttributeValue.MapValue,
                SetValue {
    /** A top-level attribute is at level 1. */
    int MAX_LEVELS = 32;

    /** What a list or a map adds to the size of its content. */
    int DOCUMENT_BYTES = 3;

    /** What each element of a list or a map adds to its own size. */
    int ELEMENT_BYTES = 1;

    AttributeType type();

    /** In bytes, as DynamoDB counts them for its limits and for capacity. */
    int size();

    /** 1, plus the most levels of an element. */
    default int levels() {
        return 1;
    }

    /** Writes what follows the name of the type. */
    void writeContent(JsonGenerator json);

    @Override
    default void writeTo(JsonGenerator json) {
        json.writeStartObject();
        json.writeName(type().name());
        writeContent(json);
        json.writeEndObject();
    }

    /** A string, a number or a binary. Only two values of the same type can be compared. */
    sealed interface Scalar extends AttributeValue, Comparable<Scalar> permits StringValue, NumberValue, BinaryValue {
        /** A binary itself, or the UTF-8 of a string or of a number's text. */
        ByteString bytes();

        /** A string itself, a number's text, or a binary in Base64. */
        String text();
    }

    /** @param text has no lone surrogate */
    record StringValue(String text) implements Scalar {
        @Override
        public AttributeType type() {
            return AttributeType.S;
        }

        @Override
        public int size() {
            return Utf8.length(text);
        }

        @Override
        public ByteString bytes() {
            return ByteString.copyFromUtf8(text);
        }

        @Override
        public int compareTo(Scalar other) {
            return Utf8.compare(text, ((StringValue) other).text);
        }

        @Override
        public void writeContent(JsonGenerator json) {
            json.writeString(text);
        }
    }

    record BinaryValue(ByteString bytes) implements Scalar {
        @Override
        public AttributeType type() {
            return AttributeType.B;
        }

        @Override
        public int size() {
            return bytes.size();
        }

        @Override
        public String text() {
            return Base64.getEncoder().encodeToString(bytes.toByteArray());
        }

        @Override
        public int compareTo(Scalar other) {
            return ByteString.unsignedLexicographicalComparator().compare(bytes, ((BinaryValue) other).bytes);
        }

        @Override
        public void writeContent(JsonGenerator json) {
            json.writeBinary(bytes.toByteArray());
        }
    }

    enum BooleanValue implements AttributeValue {
        FALSE,
        TRUE;

        @Override
        public AttributeType type() {
            return AttributeType.BOOL;
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public void writeContent(JsonGenerator json) {
            json.writeBoolean(this == TRUE);
        }
    }

    enum NullValue implements AttributeValue {
        NULL;

        @Override
        public AttributeType type() {
            return AttributeType.NULL;
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public void writeContent(JsonGenerator json) {
            json.writeBoolean(true);
        }
    }

    record ListValue(List<AttributeValue> elements) implements AttributeValue {
        @Override
        public AttributeType type() {
            return AttributeType.L;
        }

        @Override
        public int size() {
            int size = DOCUMENT_BYTES;
            for (AttributeValue element : elements) {
                size += ELEMENT_BYTES + element.size();
            }
            return size;
        }

        @Override
        public int levels() {
            return 1 + mostLevels(elements);
        }

        @Override
        public void writeContent(JsonGenerator json) {
            Json.list(elements).writeTo(json);
        }
    }

    record MapValue(Map<String, AttributeValue> entries) implements AttributeValue {
        @Override
        public AttributeType type() {
            return AttributeType.M;
        }

        @Override
        public int size() {
            return DOCUMENT_BYTES + ELEMENT_BYTES * entries.size() + new Item(entries).size();
        }

        @Override
        public int levels() {
            return 1 + mostLevels(entries.values());
        }

        @Override
        public void writeContent(JsonGenerator json) {
            new Item(entries).writeTo(json);
        }
    }

    private static int mostLevels(Collection<AttributeValue> values) {
        int most = 0;
        for (AttributeValue value : values) {
            most = Math.max(most, value.levels());
        }
        return most;
    }
}
