package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.Examples.item;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.Tables;
import dev.quorate.dynamodb.items.AttributeValue.BinaryValue;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.items.NumberValue;
import dev.quorate.proto.admin.v1.FieldType;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.sdk.Operand;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class NativeIndexesTest {
    @Test
    void itsPathsLeadToTheKeysInTheStoredJson() {
        Item item = item("{'p':{'S':'é'},'s':{'N':'1.50'},'a/b~':{'S':'k'},'code':{'B':'/+8='}}");
        JsonNode stored = JsonMapper.shared().readTree(item.toStored());
        List<Index.Field> fields = Tables.active(Tables.ORDERS).indexes().stream()
                .map(NativeIndexes::of)
                .flatMap(index -> Stream.concat(index.getPartitionList().stream(), index.getSortList().stream()))
                .toList();

        assertThat(fields).extracting(Index.Field::getPath).containsExactly("/p/S", "/code/B", "/a~1b~0/S", "/s/N");
        assertThat(fields)
                .extracting(Index.Field::getType)
                .containsExactly(
                        FieldType.FIELD_TYPE_TEXT,
                        FieldType.FIELD_TYPE_BYTES,
                        FieldType.FIELD_TYPE_TEXT,
                        FieldType.FIELD_TYPE_NUMBER);
        assertThat(fields)
                .extracting(field -> stored.at(field.getPath()).stringValue())
                .containsExactly("é", "/+8=", "k", "1.5");
    }

    @Test
    void anOperandIsTextOrTheBytesThemselves() {
        KeyRange range = new KeyRange(
                List.of(new StringValue("é"), NumberValue.parse("1e1"), new BinaryValue(ByteString.fromHex("ff00"))),
                null,
                null,
                null);
        assertThat(NativeIndexes.equal(range))
                .containsExactly(Operand.of("é"), Operand.of(10), Operand.of(new byte[] {-1, 0}));
    }
}
