package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class JsonRowsTest {
    private static final String ITEM = """
            {"Item":{"pk":{"S":"eu"},"sk":{"N":"7"},"end":{"N":"1893456060"},"b":{"B":"aGk="},\
            "m":{"M":{"l":{"L":[{"NULL":true},{"BOOL":false},{"NS":["0.12345678901234567890123"]},{"SS":["x"]}]}}}}}
            """;

    private static Reading read(String singleQuoted, String... options) throws InterruptedException {
        return Reading.of(singleQuoted.replace('\'', '"'), options);
    }

    @Test
    void valuesKeepTheirText() throws Exception {
        read("\ufeff{'key':'a','value':'@alice','ttl':'1m'}\r\n\r\n {'Value':{'n': [1.10, 1e400, -0, null]},'KEY':12345678901234567890,'ttl':null}\r{'keyBase64':'Yw==','value':'','expires':1893456005}")
                .gives("a=@alice+60", "12345678901234567890={\"n\":[1.10,1e400,-0,null]}", "c=+5");
    }

    @Test
    void aNumberOfAnyLengthKeepsItsDigits() throws Exception {
        for (String number : List.of(
                "1" + "0".repeat(70), "-184467440737095516160", "9".repeat(5000), "0." + "3".repeat(2000) + "E-7")) {
            String value = "{\"\\\"1\":[2," + number + ",\"3\\\\\",true,-4e+5]}";
            Reading.of("{\"key\":" + number + ",\"value\":" + value + ",\"ttl\":60}")
                    .gives(number + "=" + value + "+60");
            read("{'Item':{'k':{'S':'a'},'m':{'M':{'n':{'NS':['" + number + "']}}}}}", "--key-attribute=k")
                    .gives("a={\"k\":\"a\",\"m\":{\"n\":[" + number + "]}}");
        }
        for (String rest : List.of(".", "e", "-1", "x", ".1.1")) {
            read("{'key':'a','value':" + "1".repeat(30) + rest + "}").fails(1, "invalid JSON");
        }
        read("{'key':'a','value':0" + "1".repeat(30) + "}").fails(1, "invalid JSON");
    }

    @Test
    void filesAsEditorsAndShellsSaveThemGiveTheSameRows() throws Exception {
        String clean = "{\"key\":\"a\",\"value\":\"é😀\",\"ttl\":60}\n{\"key\":\"b\",\"value\":\"\"}\n";
        for (String variant : List.of(
                clean.strip(),
                clean.replaceFirst("\n", "\r\n"),
                clean.replace("\n", " \n   \n"),
                clean.replace("{", "\ufeff{"),
                clean.replace("é😀", "\\u00e9\\ud83d\\ude00"),
                clean.replace(":", ": ").replace(",", ",\t"),
                clean.replace("60", "60.0"),
                clean.replace("60", "\"60\""))) {
            Reading.of(variant).gives("a=é😀+60", "b=");
        }
        for (String encoding : List.of("UTF-16", "UTF-16LE", "x-UTF-16LE-BOM")) {
            Reading.of(clean.getBytes(encoding)).gives("a=é😀+60", "b=");
        }
        for (String line : List.of("// exported today", "```")) {
            Reading reading = Reading.of(clean + line);
            reading.fails(3, "invalid JSON");
            assertThat(reading.rows).hasSize(2);
        }
    }

    @Test
    void aFieldThatDiffersOnlyInLetterCaseIsNeitherDroppedNorTakenSilently() throws Exception {
        read("{'key':'a','value':1,'Value':2}").fails(1, "'Value' would not be imported");
        read("{'key':'a','value':1,'Value':2}", "--accept=unused-columns").gives("a=1");
        read("{'key':'a','ExpiresAt':1893456060}", "--row-as-json", "--expires-column=expiresAt")
                .fails(1, "'ExpiresAt' would be taken for 'expiresAt'");
        read("{'Key':'a','Value':1}").gives("a=1");
    }

    @Test
    void thePartsOfAKeyThatAScanPrintsAreNoData() throws Exception {
        read("{'key':'a/b','partitionKey':'a','sortKey':'b','siblings':[{'value':'1'}]}")
                .gives("a/b=1");
    }

    @Test
    void anAttributeThatLooksLikeTheTablesTtlNeedsAChoice() throws Exception {
        String item = "{'Item':{'id':{'S':'a'},'expiresAt':{'N':'1893456060'}}}";
        read(item, "--key-attribute=id").fails(1, "'expiresAt' may be the table's TTL");
        read(item, "--key-attribute=id", "--value-attribute=id", "--ttl-attribute=")
                .gives("a=a");
        read(item.replace("expires", "created"), "--key-attribute=id", "--value-attribute=id")
                .gives("a=a");
    }

    @Test
    void attributesOfDynamoDbDifferByTheirLetterCase() throws Exception {
        String item = "{'Item':{'id':{'S':'a'},'End':{'N':'1893455000'}}}";
        read(item, "--key-attribute=id", "--ttl-attribute=end").fails(1, "'End' is another attribute");
        read(item, "--key-attribute=id", "--value-attribute=id", "--ttl-attribute=end", "--accept=letter-case")
                .gives("a=a");
    }

    @Test
    void aKeyOrValueAttributeMayBeMisspelledUnlessAnItemHasThatSpelling() throws Exception {
        String items = "{'Item':{'id':{'S':'a'},'body':{'S':'1'}}}\n{'Item':{'id':{'S':'b'},'Body':{'S':'2'}}}";
        read(items, "--key-attribute=ID").fails(1, "'id' would be taken for 'ID'");
        read(items, "--key-attribute=ID", "--value-attribute=id", "--accept=letter-case")
                .gives("a=a", "b=b");

        Reading mixed = read(items, "--key-attribute=id", "--value-attribute=body");
        assertThat(mixed.values()).containsExactly("a=1");
        mixed.fails(2, "'Body' is another attribute");
    }

    @Test
    void theFieldsOfAnApplicationsObjectsHaveNoSpecialMeaning() throws Exception {
        Reading reading = read("{'id':1,'bucket':'red','siblings':2}", "--key-column=id", "--row-as-json");
        reading.gives("1={\"id\":1,\"bucket\":\"red\",\"siblings\":2}");
        assertThat(reading.rows.get(0).bucket()).isEmpty();
    }

    @Test
    @Tag("full")
    void aBadRowIsNamedAndTheNextIsRead() throws Exception {
        String[][] cases = {
            {"}", "no field 'value'"},
            {",'value':null}", "is null"},
            {",'value':'x'", "line ends"},
            {",'value':1,}", "invalid JSON"},
            {",'value':1}{}", "invalid JSON"},
            {",'value':1,'value':2}", "twice"},
            {",'value':'x','valueBase64':'eQ=='}", "differ"},
            {",'valueBase64':'*'}", "not base64"},
            {",'value':'\\ud800'}", "surrogate"},
            {",'siblings':[]}", "no value"},
            {",'siblings':[{'value':1}],'partial':true}", "only some"},
            {",'value':1,'expires':'0001-01-01T00:00:00Z'}", "could mean 'never'"},
            {",'value':1,'expires':'1970-01-01T00:00:00Z'}", "could mean 'never'"},
            {",'value':1,'expires':3600}", "--ttl-column"},
            {",'value':1,'expires':1893456000000}", "smaller unit"},
            {",'value':1,'expires':'01/02/2031'}", "with its zone"},
            {",'value':" + "[".repeat(100_000), "Nesting limit"},
            {",'value':'" + "x".repeat(JsonLines.LONGEST_ROW_CHARS) + "'}", "more than 16000000"}
        };
        for (String[] bad : cases) {
            Reading reading = read("\r\n{'key':'a'" + bad[0] + "\n{'key':'b','value':'after'}");
            reading.fails(2, bad[1]);
            assertThat(reading.values()).containsExactly("b=after");
        }
    }

    @Test
    void otherShapesOfJsonGetTheCommandThatConvertsThem() throws Exception {
        read("[{'key':'a','value':'b'}]").fails(1, "jq -c '.[]'");
        read("{\n 'key':'a'\n}").fails(1, "jq -c .");
    }

    @Test
    void itemsOfDynamoDbBecomePlainJson() throws Exception {
        read(ITEM, "--key-attribute=pk", "--key-attribute=sk", "--ttl-attribute=end")
                .gives("""
                eu/7={"pk":"eu","sk":7,"end":1893456060,"b":"aGk=","m":{"l":[null,false,[0.12345678901234567890123],["x"]]}}+60""");
        read(ITEM, "--key-attribute=b", "--keep-types").gives("hi=" + ITEM.substring(8, ITEM.length() - 2));
        read(ITEM).fails(1, "--key-attribute");
        read(ITEM, "--key-attribute=id").fails(1, "no attribute 'id'");
        read("{'Metadata':{'WriteTimestampMicros':{'N':'1'}},'Keys':{}}").fails(1, "incremental");
    }

    @Test
    void aForgottenSortKeyStopsTheImport() throws Exception {
        String items = ITEM + ITEM.replace("\"7\"", "\"8\"");
        read(items, "--key-attribute=pk", "--ttl-attribute=end").fails(2, "sort key");
        assertThat(read(items, "--key-attribute=pk", "--key-attribute=sk", "--ttl-attribute=end").rows)
                .hasSize(2);
    }

    @Test
    void anExpiryThatMayNotBeMeantNeedsAChoiceAndOneThatIsNotFoundGetsAWarning() throws Exception {
        String row = "{'key':'a','ttl':300}";
        read(row, "--row-as-json").fails(1, "--ttl-column ''");
        read(row, "--row-as-json", "--ttl-column=life").warns("without the field 'life'");
        read(row, "--row-as-json", "--expires-column=end").warns("without the field 'end'");
        assertThat(read(row, "--row-as-json", "--ttl-column=ttl").errors).isEmpty();
        assertThat(read(row, "--row-as-json", "--ttl-column", "").errors).isEmpty();
    }

    @Test
    void aTtlThatDynamoDbIgnoresDeletesNothing() throws Exception {
        for (String attribute : List.of("sk", "pk", "absent")) {
            Reading reading = read(ITEM, "--key-attribute=pk", "--value-attribute=b", "--ttl-attribute", attribute);
            reading.gives("eu=hi");
            assertThat(reading.warnings).singleElement().asString().contains("no expiry");
        }
    }
}
