package dev.quorate.dynamodb.items;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.Examples;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumedCapacityTest {
    @ParameterizedTest
    @CsvSource({"0, 1, 1", "1024, 1, 1", "1025, 1, 2", "4096, 1, 4", "4097, 2, 5"})
    void roundsUpToWholeUnits(int bytes, double read, double write) {
        assertThat(ConsumedCapacity.readUnits(bytes, true)).isEqualTo(read);
        assertThat(ConsumedCapacity.readUnits(bytes, false)).isEqualTo(read / 2);
        assertThat(ConsumedCapacity.writeUnits(bytes)).isEqualTo(write);
    }

    @Test
    void showsAsMuchAsWasAskedFor() {
        ConsumedCapacity both = ConsumedCapacity.ofTable("t", 1).plus(ConsumedCapacity.ofIndex("t", "i", true, 2));
        assertThat(both.answer(ConsumedCapacity.Detail.NONE)).isNull();
        assertThat(Examples.json(requireNonNull(both.answer(ConsumedCapacity.Detail.TOTAL))))
                .isEqualTo("{'TableName':'t','CapacityUnits':3.0}");
        assertThat(Examples.json(requireNonNull(both.inTransaction().answer(ConsumedCapacity.Detail.INDEXES))))
                .isEqualTo(
                        "{'TableName':'t','CapacityUnits':4.0,'Table':{'CapacityUnits':2.0},'GlobalSecondaryIndexes':{'i':{'CapacityUnits':2.0}}}");
    }

    @Test
    void sumsEachTableOfATransaction() {
        List<ConsumedCapacity> parts = List.of(
                ConsumedCapacity.ofTable("b", 2), ConsumedCapacity.ofTable("a", 2), ConsumedCapacity.ofTable("b", 4));
        assertThat(Examples.json(requireNonNull(ConsumedCapacity.answer(
                        parts, ConsumedCapacity.Detail.TOTAL, ConsumedCapacity.Form.TRANSACTIONAL_READ))))
                .isEqualTo(
                        "[{'TableName':'a','CapacityUnits':2.0,'ReadCapacityUnits':2.0},{'TableName':'b','CapacityUnits':6.0,'ReadCapacityUnits':6.0}]");
    }
}
