package dev.quorate.dynamodb.items;

/** @param type is S, N or B */
public record KeyAttribute(String name, AttributeType type) {
    public KeyAttribute {
        if (name.isEmpty() || !type.isScalar()) {
            throw new IllegalArgumentException("'" + name + "' of the type " + type + " is no key attribute");
        }
    }

    /** The end of DynamoDB's messages about an empty key. */
    public String cannotBeEmpty() {
        return "The AttributeValue for a key attribute cannot contain an empty "
                + (type == AttributeType.S ? "string" : "binary") + " value.";
    }
}
