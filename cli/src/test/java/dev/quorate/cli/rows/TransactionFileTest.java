package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionFileTest {
    private static List<Action> read(String text) {
        return TransactionFile.read("claim.json", ByteString.copyFromUtf8(text), "users");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "op": "put", "key": 17, "value": {"a": 1.0}, "ttl": "30m"       | key: '17' put: '{"a":1.0}' expire_after {seconds: 1800}
        "op": "put", "keyBase64": "AP8=", "value": "", "ifAbsent": true | key: '\\000\\377' put: '' if_version: 0
        "op": "put", "key": "k", "value": "v", "expires": 2000000000    | key: 'k' put: 'v' expire_time {seconds: 2000000000}
        "op": "increment", "key": "k", "by": -9007199254740993          | key: 'k' increment: -9007199254740993
        "op": "delete", "key": "k", "ifPresent": true                   | key: 'k' delete: true if_present: true
        "op": "check", "key": "k", "ifVersion": "4503599627370497"      | key: 'k' if_version: 4503599627370497
        "op": "check", "key": "k", "ifValue": ""                        | key: 'k' if_value: ''
        "op": "check", "key": "k", "ifValue": {"a": 1}                  | key: 'k' if_value: '{"a":1}'
        "op": "delete", "key": "k", "ifValueBase64": "AP8="             | key: 'k' delete: true if_value: '\\000\\377'
        "op": "increment", "key": "k", "by": 1, "atLeast": 0            | key: 'k' increment: 1 at_least: 0
        "op": "increment", "key": "k", "by": 1, "atMost": "-3"          | key: 'k' increment: 1 at_most: -3
        "op": "put", "key": "k", "value": "", "keepTtl": true, "ttl": 9 | key: 'k' put: '' keep_ttl: true expire_after {seconds: 9}
        "op": "put", "key": "k", "value": "", "keepTtl": false          | key: 'k' put: ''
        """)
    void anObjectBecomesAnAction(String fields, String expected) throws Exception {
        assertThat(read("{\"actions\": [{" + fields + "}]}"))
                .containsExactly(TextFormat.parse("bucket: 'users' " + expected, Action.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "op": "put", "key": "k", "value": "v", "if_absent": true        | 'if_absent' is not among
        "op": "put", "key": "k", "value": "v", "ifVersion": null        | 'ifVersion' is null
        "op": "put", "key": "k", "value": "v", "ifAbsent": false        | 'ifAbsent' must be true
        "op": "put", "key": "k", "value": "v", "ifAbsent": "true"       | 'ifAbsent' must be true
        "op": "put", "key": "k", "value": "v", "key": "l"               | 'key' occurs twice
        "op": "put", "key": "k"                                         | no field 'value'
        "op": "delete", "key": "k", "ttl": 60                           | 'ttl' is not among
        "op": "check", "key": "k", "ifAbsent": true, "ifVersion": 1     | may have one condition
        "op": "check", "key": "k", "ifVersion": 4.5e15                  | 'ifVersion' is a whole number
        "op": "increment", "key": "k", "by": 9223372036854775808        | 'by' is a whole number
        "op": "check", "key": "k", "ifAbsent": true, "ifValueBase64": "" | may have one condition
        "op": "check", "key": "k", "ifValue": null                      | 'ifValue' is null
        "op": "check", "key": "k", "ifValue": "a", "ifValueBase64": ""  | differ
        "op": "check", "key": "k", "atLeast": 0                         | 'atLeast' is not among
        "op": "increment", "key": "k", "by": 1, "atMost": 0.5           | 'atMost' is a whole number
        "op": "increment", "key": "k", "by": 1, "keepTtl": true         | 'keepTtl' is not among
        "op": "put", "key": "k", "value": "v", "keepTtl": "true"        | 'keepTtl' is true or false
        "op": "get", "key": "k"                                         | 'op' is put, delete, increment or check
        """)
    void aMistakeNamesItsAction(String fields, String cause) {
        assertThatThrownBy(() -> read("{\"actions\": [{\"op\": \"delete\", \"key\": \"a\"}, {" + fields + "}]}"))
                .hasMessageContainingAll("claim.json, action 1: ", cause, "nothing was written");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "{\"actions\": [{\"op\": \"delete\", \"key\": \"a\"},",
                "{\"actions\": [], \"ifAbsent\": true}"
            })
    void aFileWithoutWholeActionsIsRefused(String text) {
        assertThatThrownBy(() -> read(text)).hasMessageContainingAll("claim.json: ", "nothing was written");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkAndWindowsLineEndsChangeNothing(String encoding) {
        String text = "{\"actions\": [\r\n{\"op\": \"put\", \"key\": \"Z\u00fcrich\", \"value\": \"v\"}]}\r\n";
        assertThat(TransactionFile.read(
                        "claim.json", ByteString.copyFrom("\ufeff" + text, Charset.forName(encoding)), "users"))
                .isEqualTo(read(text));
    }

    @Test
    void aFileMayHaveNoAction() {
        assertThat(read("{\"actions\": []}")).isEmpty();
    }

    @Test
    void invalidJsonIsNamedByItsLine() {
        assertThatThrownBy(() -> read("{\"actions\": [\n{\"op\": \"delete\", \"key\": \"a\"},\n{\"op\": delete}]}"))
                .hasMessageContainingAll("line 3, column", "delete}");
    }
}
