package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
    @Test
    void aNameOfOver64CharactersEndsInItsHash() {
        assertThat(Names.bucket("dynamodb", "orders")).isEqualTo("dynamodb.orders");
        assertThat(Names.bucket("dynamodb", "t".repeat(55))).isEqualTo("dynamodb." + "t".repeat(55));
        assertThat(Names.bucket("dynamodb", "t".repeat(56)))
                .isEqualTo("dynamodb." + "t".repeat(38) + "-3ca9bf0cf584e47e");
        assertThat(Names.nativeIndex("i".repeat(255))).isEqualTo("i".repeat(47) + "-aadc4e2faeb2bcab");
    }

    @Test
    void noTableCanTakeTheShortenedNameOfAnother() {
        String shortened = Names.bucket("ns", "t".repeat(100));
        assertThat(Names.bucket("ns", shortened.substring("ns.".length())))
                .hasSize(64)
                .isNotEqualTo(shortened);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.b", "a b", "nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn"})
    void refusesANamespace(String namespace) {
        assertThatThrownBy(() -> Names.checkNamespace(namespace)).hasMessageContaining("1 to 32 of A-Z a-z 0-9 _ -");
    }

    @Test
    void aTableIsNamedByItselfOrByItsArn() {
        assertThat(Names.tableOfBatch("a.b-c_D")).isEqualTo("a.b-c_D");
        assertThat(Names.tableOfBatch("arn:aws-cn:dynamodb:cn-north-1:123456789012:table/orders"))
                .isEqualTo("orders");
        assertRefused(() -> Names.tableOfBatch("ab"), "Map keys must satisfy constraint");
        assertRefused(() -> Names.tableOfBatch(Names.arn("orders") + "/index/by-ab"), "Invalid TableArn");
    }
}
