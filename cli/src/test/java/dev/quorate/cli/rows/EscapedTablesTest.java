package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tables with backslash escapes, as databases write them. */
final class EscapedTablesTest {
    private static final String ESCAPES = "--escapes=backslash";
    private static final String HEADER = "key\tvalue\tttl\n";
    private static final String POSTGRESQL =
            "{a}\tone\\ttwo\\nC:\\\\new\\r\\b\\f\\v.\t60\nb\t\"5\" disk\t\\N\nc\t\\\\N\t\\N\n";

    @Test
    void theCopyOfPostgresqlGivesTheValuesOfTheDatabase() throws Exception {
        String[] values = {"{a}=one\ttwo\nC:\\new\r\b\f\013.+60", "b=\"5\" disk", "c=\\N"};
        for (String rows : List.of(POSTGRESQL, POSTGRESQL + "\\.\n\n", POSTGRESQL + "\\.")) {
            for (String end : List.of("\n", "\r\n")) {
                Reading.of((HEADER + rows).replace("\n", end), ESCAPES).gives(values);
                Reading reading = Reading.of(rows.replace("\n", end), ESCAPES, "--no-header", "--ttl-column=3");
                reading.gives(values);
                assertThat(reading.warnings).isEmpty();
            }
        }
    }

    @Test
    void theOutfileOfMysqlEscapesTabsAndLineBreaksThemselves() throws Exception {
        Reading reading = Reading.of("a\tone\\\ttwo\r\\\nthree\\012\nb\tbare\rreturn\nshort\n", ESCAPES, "--no-header");
        assertThat(reading.values()).containsExactly("a=one\ttwo\r\nthree\0" + "12", "b=bare\rreturn");
        reading.fails(4, "1 cell");
    }

    @Test
    void mysqlMayEncloseCellsBetweenCommas() throws Exception {
        Reading.of("key,value,ttl\n\"a\",\"say \\\"hi\\\", \"\"twice\"\"\",\\N\nb,x\\,y,60\n", ESCAPES)
                .gives("a=say \"hi\", \"twice\"", "b=x,y+60");
        Reading.of("key,value\na,\"open\n", ESCAPES).fails(2, "never closed");
        Reading.of("key,value\na,\"5\" disk\n", ESCAPES).fails(2, "--no-quotes");
        Reading.of("key,value\na,\"5\" disk\n", ESCAPES, "--no-quotes").gives("a=\"5\" disk");
    }

    @Test
    void nullIsNoExpiryAndNoValue() throws Exception {
        Reading.of(HEADER + "a\tNULL\tNULL\n", ESCAPES).gives("a=NULL");
        Reading.of(HEADER + "a\t\\N\t60\n", ESCAPES).fails(2, "'value' is NULL");
        Reading.of(HEADER + "\\N\t\\N\t\\N\n", ESCAPES).fails(2, "'key' is NULL");
        Reading.of("key\tx\ty\na\t\\N\t\n", ESCAPES, "--row-as-json").gives("a={\"key\":\"a\",\"x\":null,\"y\":\"\"}");
    }

    @Test
    void anEscapeThatNoDatabaseWritesFailsItsRowAlone() throws Exception {
        for (String cell : List.of("C:\\Users", "\\x41", "\\101", "x\\N")) {
            Reading reading = Reading.of(HEADER + "a\t" + cell + "\t\nb\tafter\t\n", ESCAPES);
            reading.fails(2, "writes the escape");
            assertThat(reading.values()).containsExactly("b=after");
        }
    }

    @Test
    void aFileThatIsCutWithinARowGivesNoHalfRow() throws Exception {
        String file = HEADER + POSTGRESQL;
        List<String> whole = Reading.of(file, ESCAPES).values();
        for (int length = HEADER.length() + 1; length < file.length(); length++) {
            Reading cut = Reading.of(file.substring(0, length), ESCAPES);
            assertThat(whole).containsAll(cut.values());
            if (file.charAt(length - 1) != '\n') {
                assertThat(cut.errors).singleElement().asString().contains("cut off");
            }
        }
    }

    @Test
    void theNextTableOfADumpIsNotImported() throws Exception {
        Reading reading = Reading.of("a\t1\n\\.\n\nCOPY other FROM stdin;\nb\t2\n", ESCAPES, "--no-header");
        reading.fails(2, "a file of its own");
        assertThat(reading.values()).containsExactly("a=1");
    }

    @Test
    void aCarriageReturnThatMayBeALineEndNeedsAChoice() throws Exception {
        Reading.of("key\tvalue\na\tb\r\n", ESCAPES).fails(2, "carriage return, which would be kept");
        Reading.of("key\tvalue\na\tb\r\n", ESCAPES, "--accept=carriage-returns").gives("a=b\r");

        Reading.of("a\tb\r\nc\td\n", ESCAPES, "--no-header").fails(2, "at the ends of rows would be left out");
        Reading.of("a\tb\r\nc\td\n", ESCAPES, "--no-header", "--accept=carriage-returns")
                .gives("a=b", "c=d");
    }

    @Test
    void linesThatEndWithACarriageReturnAloneAreRefused() throws Exception {
        Reading.of("key\tvalue\ra\tb\r", ESCAPES).fails(1, "carriage returns alone");
        Reading.of("a\tb\rc\td\r", ESCAPES, "--no-header").fails(1, "carriage returns alone");
    }

    @Test
    void quotationMarksBetweenTabsAreNotKeptSilently() throws Exception {
        String row = "7\t\"Oslo\"\n";
        Reading.of(row, ESCAPES, "--no-header").fails(1, "ENCLOSED BY");
        Reading.of(row, ESCAPES, "--no-header", "--no-quotes").gives("7=\"Oslo\"");
        Reading.of("\"key\"\t\"value\"\n" + row, ESCAPES).fails(1, "ENCLOSED BY");
    }

    @Test
    void theAdviceFitsATableWithEscapes() throws Exception {
        Reading.of("key\tvalue\na\tb\tc\n", ESCAPES).fails(2, "needs a backslash");
        Reading.of("key\tvalue\n a\tb\n", ESCAPES).fails(2, "would be kept; next: remove it;");
    }

    @Test
    void aRowMayBeLongerThanTheBufferButNotThanTheLimit() throws Exception {
        Reading.of("key\tvalue\na\t" + "x\\\\".repeat(10_000) + "\n", ESCAPES).gives("a=" + "x\\".repeat(10_000));
        Reading.of(("key\tvalue\na\t" + "x".repeat(TableRows.LONGEST_ROW_CHARS + 50_000)).getBytes(UTF_8), ESCAPES)
                .fails(2, "more than 3000000");
    }

    @Test
    void backslashesThatLookLikeEscapesNeedAChoice() throws Exception {
        for (String cell : List.of("one\\ntwo", "\\N", "C:\\\\Users", "goes on\\")) {
            Reading.of("key\tvalue\na\t" + cell + "\n").fails(2, "--escapes backslash");
            Reading.of("key\tvalue\na\t" + cell + "\n", "--escapes=none").gives("a=" + cell);
        }
        Reading.of("key,value\na,\\N\n").fails(2, "--escapes backslash");
        Reading.of("key,value\na,\"say \\\"hi\\\"\"\n").fails(2, "--escapes backslash");
        assertThat(Reading.of("key\tvalue\na\tC:\\new\\Users\n").errors).isEmpty();
        assertThat(Reading.of("key,value\na,one\\ntwo\n").errors).isEmpty();
    }

    @Test
    void spacesCannotBeTrimmed() {
        assertThatThrownBy(Reading.options(ESCAPES, "--spaces=trim")::check).hasMessageContaining("--spaces trim");
    }
}
