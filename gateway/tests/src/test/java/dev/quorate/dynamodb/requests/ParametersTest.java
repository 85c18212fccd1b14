package dev.quorate.dynamodb.requests;

import static dev.quorate.dynamodb.Examples.assertRefused;
import static dev.quorate.dynamodb.Examples.body;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParametersTest {
    private enum Mode {
        ON,
        OFF
    }

    private static List<Object> read(String json) {
        return Parameters.read(
                body(json),
                request -> List.of(
                        request.optional("Name").map(name -> name.string(3, 5)).orElse(""),
                        request.optional("Limit")
                                .map(limit -> limit.integer(1, Integer.MAX_VALUE))
                                .orElse(0),
                        request.flag("Forward", true),
                        request.choice("Mode", Mode.OFF),
                        request.optional("Tags").map(tags -> tags.list(1, 2)).orElse(List.of()).stream()
                                .map(tag -> tag.structure(
                                        members -> members.required("Key").string()))
                                .toList(),
                        request.optional("Counts").map(Parameter::map).orElse(Map.of()).values().stream()
                                .map(count -> count.longInteger(0))
                                .toList()));
    }

    @Test
    void convertsMembersAtAnyDepth() {
        assertThat(
                        read(
                                " {'Tags': [ {'Key':'é😀'} , {'Key' : 'b'} ], 'Name':'abc', 'Limit':2.9, 'Forward':'No', 'Mode':'ON', 'Counts':{'a':1,'b':3e9}} "))
                .containsExactly("abc", 2, false, Mode.ON, List.of("é😀", "b"), List.of(1L, 3_000_000_000L));
    }

    @Test
    void aNullMemberIsAbsent() {
        assertThat(read("{'Name':null,'Unknown':null}")).isEqualTo(read("{}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Name':'ab'}                   | 1 validation error detected: Value 'ab' at 'name' failed to satisfy constraint: Member must have length greater than or equal to 3
            {'Name':'abcdef'}               | Member must have length less than or equal to 5
            {'Limit':0}                     | Value '0' at 'limit' failed to satisfy constraint: Member must have value greater than or equal to 1
            {'Mode':'on'}                   | Value 'on' at 'mode' failed to satisfy constraint: Member must satisfy enum value set: [ON, OFF]
            {'Tags':[]}                     | Value '[]' at 'tags' failed to satisfy constraint: Member must have length greater than or equal to 1
            {'Tags':[{'Key':'a'},{}]}       | Value null at 'tags.2.member.key' failed to satisfy constraint: Member must not be null
            {'Tags':[null]}                 | Value null at 'tags.1.member' failed
            {'Counts':{'a':-1}}             | Value '-1' at 'counts.a.member' failed
            {'Colour':'red'}                | Quorate does not support the parameter Colour;
            {'name':'abc'}                  | Quorate does not support the parameter name;
            {'':{}}                         | Quorate does not support the parameter ;
            {'Tags':[{'Key':'a','Hue':[]}]} | Quorate does not support the parameter Tags.1.Hue;
            """)
    void refusesBrokenConstraintsAndUnknownMembers(String json, String message) {
        assertRefused(() -> read(json), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                   | The request must be a JSON object
            []                   | The request must be a JSON object
            {} {}                | more text after its JSON object
            {'Name':'abc'        | The JSON is malformed
            {'Tags':[{'Key':}]}  | The JSON is malformed
            {'Name':7}           | NUMBER_VALUE cannot be converted to String
            {'Name':true}        | TRUE_VALUE cannot be converted to String
            {'Name':[]}          | Unrecognized collection type class java.lang.String
            {'Name':{}}          | Start of structure or map found where not expected
            {'Name':'ab\\ud83d'} | lone surrogate \\ud83d at index 2
            {'Limit':'1'}        | STRING_VALUE cannot be converted to Integer
            {'Forward':1.5}      | DECIMAL_VALUE cannot be converted to Boolean
            {'Forward':'maybe'}  | Unexpected token received from parser
            {'Tags':'a'}         | Unexpected field type
            {'Tags':['a']}       | Unexpected value type in payload
            {'Counts':[]}        | Unrecognized collection type java.util.Map
            """)
    void refusesWrongJson(String json, String message) {
        assertRefused(() -> read(json), ErrorType.SERIALIZATION, message);
    }

    @Test
    void aParameterThatIsOnlyLookedAtIsRefused() {
        assertRefused(
                () -> Parameters.read(body("{'Name':'abc'}"), request -> request.required("Name")), "parameter Name;");
        assertRefused(
                () -> Parameters.read(
                        body("{'Tags':[1,2]}"),
                        request -> request.required("Tags").list().get(0).integer(0, 9)),
                "parameter Tags.2;");
    }

    @Test
    void boundsDepthAndLength() {
        assertRefused(() -> read("{'Tags':" + "[".repeat(100_000)), "The JSON may have 256 levels");
        assertRefused(() -> read("{'" + "n".repeat(65_536) + "':1}"), "names of 65535 bytes");
        assertRefused(() -> read("{'Tags':[" + "0,".repeat(65_536) + "0]}"), "Tags has more than 65536 elements");
    }

    @Test
    void aMessageKeepsBothEndsOfALongValue() {
        assertThatThrownBy(() -> read("{'Name':'" + "😀".repeat(50_000) + "'}"))
                .hasMessageStartingWith("1 validation error detected")
                .hasMessageEndingWith("less than or equal to 5")
                .satisfies(refusal ->
                        assertThat(JsonTypes.wellFormed(refusal.getMessage())).hasSizeLessThan(9000));
    }
}
