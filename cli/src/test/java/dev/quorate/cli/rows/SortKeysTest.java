package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Separator;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys of several parts, for a bucket with the separator #. */
class SortKeysTest {
    private static Reading read(String text, String... more) throws InterruptedException {
        String[] options = Stream.concat(
                        Stream.of("--key-column=p", "--key-column=s", "--value-column=v", "--ttl-attribute="),
                        Stream.of(more))
                .toArray(String[]::new);
        return Reading.into(Separator.parse("#"), text.replace('\'', '"').getBytes(UTF_8), options);
    }

    private static String item(String partitionKey, String sortKey) {
        return "{'Item':{'p':{" + partitionKey + "},'s':{" + sortKey + "},'v':{'S':'x'}}}\n";
    }

    @ParameterizedTest
    @CsvSource({"0, 0000", "9, 0009", "9999, 9999", "1E+3, 1000", "10.0, 0010", "0.00, 0000"})
    void wholeNumbersArePadded(String number, String sortKey) throws Exception {
        read(item("'S':'a'", "'N':'" + number + "'"), "--sort-key-digits=4").gives("a#" + sortKey + "=x");
    }

    @ParameterizedTest
    @CsvSource({"-1, digits alone", "1.5, digits alone", "1E+999999999, digits alone", "10000, has 5 digits"})
    void aNumberThatWouldLoseItsOrderFailsItsRow(String number, String cause) throws Exception {
        read(item("'S':'a'", "'N':'" + number + "'"), "--sort-key-digits=4").fails(1, cause);
    }

    @Test
    void numbersOfDynamoDbSortAsTextOnlyOnRequest() throws Exception {
        String items = item("'S':'a'", "'N':'9'") + item("'S':'a'", "'N':'-1.5'");

        Reading stopped = read(items);

        stopped.fails(1, "add --sort-key-digits");
        assertThat(stopped.rows).isEmpty();
        read(items, "--sort-key-digits=0").gives("a#9=x", "a#-1.5=x");
    }

    @Test
    void stringsAndBinarySortKeysKeepTheirBytes() throws Exception {
        String strings = item("'N':'7'", "'S':'9'") + item("'N':'7'", "'S':'10'") + item("'N':'7'", "'S':'b#c'");

        read(strings).gives("7#9=x", "7#10=x", "7#b#c=x");
        assertThat(read(strings).warnings).isEmpty();
        read(strings, "--sort-key-digits=4").fails(1, "leave out --sort-key-digits");
        assertThat(read(item("'S':'a'", "'B':'AP8j'")).rows)
                .extracting(Row::key)
                .containsExactly(ByteString.fromHex("612300ff23"));
    }

    @Test
    void withATypeTheKeysAreThoseOfTheVectorsOfTheSdks() throws Exception {
        List<String> lines = Files.readAllLines(Path.of("../integration-tests/sdk-conformance/partition-vectors.csv"));
        assertThat(lines).hasSizeGreaterThan(40);
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split(",", -1);
            JsonObject row = new JsonObject();
            row.addProperty("p", ByteString.fromHex(cells[1]).toStringUtf8());
            row.addProperty(
                    "s",
                    cells[2].equals("number")
                            ? cells[3]
                            : ByteString.fromHex(cells[3]).toStringUtf8());
            row.addProperty("value", "x");
            FileOptions options = Reading.options("--key-column=p", "--key-column=s", "--sort-key-type=" + cells[2]);
            options.useSeparatorOfBucket(Separator.parse("0x" + cells[0]));

            assertThat(Reading.of(new ByteArrayInputStream(row.toString().getBytes(UTF_8)), options).rows)
                    .as(line)
                    .extracting(Row::key)
                    .containsExactly(ByteString.fromHex(cells[4]));
        }
    }

    @Test
    void aTypeServesTablesAndDynamoDbAndRefusesWhatNoHandleCouldRead() throws Exception {
        String number = "--sort-key-type=number";

        read("p,s,v\na#b,007,x\n", number).gives("a%23b#00000000000000000007=x");
        read(item("'B':'Iw=='", "'N':'1E+3'"), number, "--hex-partition-key").gives("23#00000000000000001000=x");
        read(item("'S':'a'", "'N':'9'"), "--sort-key-type=text").gives("a#9=x");
        read(item("'S':'a'", "'S':'9'"), number).fails(1, "use --sort-key-type text");
        read("p,s,v\na,-1,x\n", number).fails(2, "digits alone");
        read("p,s,v\na,9223372036854775808,x\n", number).fails(2, "is above 9223372036854775807");
        read("p,s,v\n,1,x\n", number).fails(2, "the partition key is empty");
        assertThat(Reading.of("p,s,value\na,1,x\n", "--key-column=p", "--key-column=s", number).errors)
                .singleElement()
                .asString()
                .contains("needs a --bucket that has a separator");
    }

    @Test
    void nullIsNoKey() throws Exception {
        read(item("'S':null", "'S':'1'")).fails(1, "no string, number or binary");
    }

    @Test
    void aPartitionKeyWithTheSeparatorNeedsHexadecimalDigits() throws Exception {
        String item = item("'B':'AP8j'", "'S':'1'");

        read(item).fails(1, "another --separator, or add --hex-partition-key");
        read(item, "--hex-partition-key").gives("00ff23#1=x");
    }

    @Test
    void wholeNumbersThatAHandleWouldReadAsTextsStopTheImport() throws Exception {
        String table = "p,s,v\na,1,x\na,2,x\n";

        read(table).fails(2, "trim would delete");
        read("p,s,v\na,09,x\na,10,x\n").fails(2, "--sort-key-type number");
        read("{'p':'a','s':1,'v':'x'}").fails(1, "--sort-key-type number");
        for (String choice : List.of("--sort-key-type=number", "--sort-key-type=text", "--sort-key-digits=0")) {
            assertThat(read(table, choice).rows).as(choice).hasSize(2);
        }
        read("p,s,v\na,00000000000000000017,x\n").gives("a#00000000000000000017=x");
    }

    @Test
    void aPartitionKeyThatAHandleWouldEscapeStopsTheImport() throws Exception {
        String table = "p,s,v\n50%,a,x\n";

        read(table, "--accept=unescaped-keys").gives("50%#a=x");
        read(table).fails(2, "a partition key contains %");
        read("{'p':'50%','s':'a','v':'x'}").fails(1, "a partition key contains %");
        read(item("'S':'50%'", "'S':'a'")).fails(1, "a partition key contains %");
        assertThat(read(table, "--sort-key-type=text").errors).isEmpty();
        assertThat(read(table, "--hex-partition-key").errors).isEmpty();
    }

    @Test
    void filesWithoutTypesAreRefusedIfNumbersDifferInLength() throws Exception {
        read("p,s,v\na,9,x\na,10,x\n").fails(2, "--sort-key-digits");
        read("{'p':'a','s':9,'v':'x'}\n{'p':'a','s':10,'v':'x'}").fails(1, "--sort-key-digits");
        read("p,s,v\na,b,x\na,9,x\na,10,x\n").fails(4, "numbers that would sort as text");
        assertThat(read("p,s,v\na,b,x\na,09,x\na,10,x\n").errors).isEmpty();
        read("p,s,v\na,9.0,x\na,0010,x\n", "--sort-key-digits=2").gives("a#09=x", "a#10=x");
        read("p,s,v\na,1.000,x\n", "--sort-key-digits=4").fails(2, "digits alone");
    }
}
