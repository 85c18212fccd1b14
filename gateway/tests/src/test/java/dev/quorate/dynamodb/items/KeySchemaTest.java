package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.item;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue.BinaryValue;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySchemaTest {
    private static final KeySchema KEYS = new KeySchema(
            List.of(new KeyAttribute("p", AttributeType.S)), List.of(new KeyAttribute("s", AttributeType.B)));

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'p':{'S':'a'}}                   | Missing the key s in the item                 | The provided key element does not match the schema
            {'p':{'N':'1'},'s':{'B':'AA=='}}  | Type mismatch for key p expected: S actual: N | The provided key element does not match the schema
            {'p':{'S':''},'s':{'B':'AA=='}}   | cannot contain an empty string value. Key: p  | cannot contain an empty string value. Key: p
            {'p':{'S':'a'},'s':{'B':''}}      | cannot contain an empty binary value. Key: s  | cannot contain an empty binary value. Key: s
            """)
    void refusesAWrongKey(String json, String ofItem, String ofKey) {
        assertRefused(() -> KEYS.checkItem(item(json)), ofItem);
        assertRefused(() -> KEYS.checkKey(item(json)), ofKey);
    }

    @Test
    void onlyAnItemMayHaveFurtherAttributes() {
        Item whole = item("{'p':{'S':'a'},'s':{'B':'AA=='},'x':{'N':'1'}}");
        KEYS.checkItem(whole);
        KEYS.checkKey(KEYS.keyOf(whole));
        assertRefused(() -> KEYS.checkKey(whole), "does not match the schema");
    }

    @Test
    void limitsTheBytesOfBothParts() {
        KEYS.checkKey(key("é".repeat(1024), 1024));
        assertRefused(
                () -> KEYS.checkKey(key("é".repeat(1024) + "a", 1)),
                "Size of hashkey has exceeded the maximum size limit of2048 bytes");
        assertRefused(
                () -> KEYS.checkKey(key("a", 1025)),
                "Aggregated size of all range keys has exceeded the size limit of 1024 bytes");
    }

    private static Item key(String partition, int sortBytes) {
        return new Item(Map.of(
                "p", new StringValue(partition), "s", new BinaryValue(ByteString.copyFrom(new byte[sortBytes]))));
    }
}
