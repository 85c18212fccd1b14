package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TableRowsTest {
    private static final String CLEAN = "key,value,ttl\n007,Zoë €,60\nb,\"two\nlines \"\"x\"\"\",\nc,1.50,\n";
    private static final String[] VALUES = {"007=Zoë €+60", "b=two\nlines \"x\"", "c=1.50"};

    @Test
    void filesAsSpreadsheetsSaveThemGiveTheSameRows() throws Exception {
        for (String variant : List.of(
                CLEAN,
                CLEAN.strip(),
                CLEAN.replace(',', ';'),
                CLEAN.replace(',', '\t'),
                CLEAN.replace(',', '|'),
                CLEAN.replaceAll("(?<!two)\n", "\r\n"),
                CLEAN.replaceAll("(?<!two)\n", "\r"),
                CLEAN.replaceAll("(?<!two)\n", ",,\n"),
                CLEAN.replaceAll("(?<!two)\n", "\n\n,,\n"),
                CLEAN.replace(",\n", "\n"),
                CLEAN.replace("60", "60.0"),
                CLEAN.replace("60", "6.000E+01"),
                CLEAN.replace("key,value,ttl", "\"KEY\",Value ,TTL"),
                CLEAN.replaceFirst("\n", "\r\n"),
                CLEAN.replace("\nb,", "\n   \nb,") + "\n\n\n",
                CLEAN + ", ,\n",
                CLEAN.replace("007,Zoë €,60", "\"007\",\"Zoë €\",\"60\"").replace("c,1.50,", "\"c\",\"1.50\",\"\""),
                "ttl,value,key\n60,Zoë €,007\n,\"two\nlines \"\"x\"\"\",b\n,1.50,c\n",
                CLEAN.replaceAll("(?<!two)\n", ",\n").replace("ttl,", "ttl,Remarks"),
                CLEAN.replace("ttl", "ttl\u00a0"),
                CLEAN.replace(',', ';').replace("60", "60,0"),
                "# Exported: 2030-01-01, 12:00\n# Source: shop\n" + CLEAN,
                "sep=;\n" + CLEAN.replace(',', ';'),
                "\"Key; figures, 2030\nKey\n,,\n" + CLEAN)) {
            Reading.of(variant).gives(VALUES);
        }
    }

    @Test
    void textThatPeopleTypeOrPasteStaysAsItIs() throws Exception {
        for (String text : List.of(
                "Zoe\u0308",
                "a\u00a0b",
                "it’s – so",
                "Ｚ１",
                "東京",
                "a\0",
                "\033[32ma",
                "<b>a</b>&nbsp;",
                "#N/A",
                "NaN",
                "=1+1",
                "'007",
                "1e5")) {
            Reading.of("key,value\n" + text + "," + text + "\n").gives(text + "=" + text);
        }
    }

    @Test
    void linesThatAreNoRowsAreNamedAndTheRowsAroundThemAreRead() throws Exception {
        for (String line : List.of("```", "(3 rows)", "\032", "text,text,seconds")) {
            Reading reading = Reading.of("```csv\n" + CLEAN + line + "\n");
            reading.fails(7, line.contains(",") ? "'seconds'" : "1 cell");
            assertThat(reading.values()).containsExactly(VALUES);
        }
    }

    @Test
    void anExpiryInTheFormOfASpreadsheetIsNeverGuessed() throws Exception {
        for (String time : List.of(
                "01/02/2031",
                "1.2.2031",
                "2031/02/01",
                "1 Feb 2031",
                "2031-02-01",
                "47880",
                "47880.5",
                "1.89346E+09",
                "1893456000000.5",
                "#N/A",
                "NaN")) {
            Reading.of("key;value;expires\na;b;" + time).fails(2, time);
        }
        for (String ttl : List.of("1,800", "1 800", "1\u00a0800", "(60)", "−1", "６０", "0:30:00", "30 min", "N/A")) {
            Reading.of("key;value;ttl\na;b;" + ttl).fails(2, ttl);
        }
    }

    @Test
    void secondsSince1970MayHaveAFraction() throws Exception {
        Reading.of("key;value;expires\na;b;1893456060.000\nc;d;1893456060.123456\ne;f;1893456060,5")
                .gives("a=b+60", "c=d+61", "e=f+61");
    }

    @Test
    void aKeyOfBlanksIsARowAlsoIfItsValueIsEmpty() throws Exception {
        Reading.of("key,value,expires\n\" \",,\n  ,,\n\"\t\",\"\n\",\n\u3000,,\n,,\n \n", "--spaces=keep")
                .gives(" =", "  =", "\t=\n", "\u3000=");
        Reading.of("key,value\n , \n\" \",\n", "--spaces=trim", "--accept=odd-keys")
                .gives(" =");
    }

    @Test
    void keysThatAToolHasChangedStopTheImport() throws Exception {
        Reading.of("key,value\n4.00639E+12,pen\n").fails(2, "rounded");
        Reading.of("\ufeffa,1\n\ufeffb,2\n", "--no-header").fails(2, "byte order mark");
        Reading.of("\"key\",\"value\"\n\ufeff\"key\",\"value\"\n").fails(2, "byte order mark");
        Reading.of("key,value\na ,pen\n").fails(2, "--spaces trim");
        Reading.of("key,value\n4.00639E+12,pen\n", "--accept=odd-keys").gives("4.00639E+12=pen");
    }

    @Test
    void unicodeIsDetectedAndOtherEncodingsAreNeverGuessed() throws Exception {
        for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
            Reading.of(("\ufeff" + CLEAN).getBytes(name), "--encoding", "windows-1252")
                    .gives(VALUES);
        }
        Reading.of(CLEAN.getBytes(StandardCharsets.UTF_16LE)).gives(VALUES);
        Reading.of(CLEAN.getBytes("windows-1252")).fails(2, "--encoding windows-1252");
        Reading.of(CLEAN.getBytes("windows-1252"), "--encoding", "windows-1252").gives(VALUES);
    }

    @Test
    void badRowsAreNamedByTheLineOnWhichTheyBegin() throws Exception {
        String before = "Title\n" + CLEAN + "\n";
        for (Map.Entry<String, String> bad : Map.of(
                        "d,1,5,60",
                        "4 cells",
                        "d",
                        "1 cell",
                        "d,x,1.000",
                        "'1.000'",
                        "d,x,0",
                        "could mean",
                        "d,x,1893456000",
                        "--expires-column",
                        "key,value,ttl",
                        "repeats the header")
                .entrySet()) {
            Reading reading = Reading.of(before + bad.getKey() + "\ne,after,\n");
            reading.fails(8, bad.getValue());
            assertThat(reading.values()).hasSize(4).endsWith("e=after");
        }
        Reading.of(before + "d,\"open\ne,x\n").fails(8, "never closed");
        Reading.of(before + "d,\"5\" disk\n").fails(8, "--no-quotes");
        Reading.of(before + "d,\"" + "x\n".repeat(TableRows.LONGEST_ROW_CHARS)).fails(8, "more than 3000000");
    }

    @Test
    void aHeaderThatDoesNotFitIsShown() throws Exception {
        Reading.of("Users\nid;name\n1;a\n").fails(2, "'id;name'");
        Reading.of("key,value,value\na,b,c\n").fails(1, "twice");
        Reading.of(CLEAN, "--ttl-column", "life").fails(1, "no column 'life'");
        assertThat(Reading.of("PK\3\4...").errors).singleElement().asString().contains("save the sheet as CSV");
    }

    @Test
    void optionsChooseTheColumns() throws Exception {
        String users = "Land;Id;Name;Until\nno;01;Åse;2030-01-01 02:00:00+01:00\n";
        Reading.of(users, "--key-column=land", "--key-column=id", "--value-column=name", "--expires-column=until")
                .gives("no/01=Åse+3600");
        Reading.of("id,n\n01,NULL\n", "--key-column=id", "--row-as-json").gives("01={\"id\":\"01\",\"n\":\"NULL\"}");
        Reading.of("a\t\"b\"\t5\n", "--no-header", "--no-quotes", "--ttl-column=3")
                .gives("a=\"b\"+5");
        Reading.of("a;1,5\n", "--no-header").fails(1, "--delimiter");
        Reading.of("a,b,value\nx/y,z,1\n", "--key-column=a", "--key-column=b").fails(2, "--key-separator");
    }

    @Test
    void columnsAreLeftOutOnlyByChoice() throws Exception {
        String table = "key,value,expiry\na,b,5\n";
        Reading.of(table).fails(2, "the column 'expiry' would not be imported");
        Reading.of(table, "--accept=unused-columns").gives("a=b");
        Reading.of(CLEAN.replaceAll("(?<!two)\n", ",Remarks\n"), "--accept=unused-columns")
                .gives(VALUES);
        Reading.of(table, "--value-column=value").warns("the column 'expiry' is not imported");
        Reading.of("key,,value\na,5,b\n", "--row-as-json").fails(2, "column 2, which has no name");
    }

    @Test
    void aRowAboveTheHeaderStopsTheImportAndATitleDoesNot() throws Exception {
        Reading.of("a,1\nkey,value\nb,2\n").fails(2, "looks like a row");
        Reading.of("a,1\nkey,value\nb,2\n", "--accept=unclear-header").gives("b=2");
        Reading.of("Details,Values,\n" + CLEAN, "--accept=unclear-header").gives(VALUES);
        Reading.of("Carts,\nkey,value\nb,2\n").gives("b=2");
    }

    @Test
    void aTimeMayHaveAnyUsualFormOfItsZone() throws Exception {
        for (String time : List.of(
                "T01:00:00Z",
                "T06:30:00+0530",
                "T06:30+05:30",
                " 02:00:00.000+01",
                " 01:00:00 +0000",
                " 01:00:00 UTC")) {
            Reading.of("key,value,expires\na,b,2030-01-01" + time).gives("a=b+3600");
        }
        Reading.of("key,value,expires\na,b,2030-01-01 01:00:00").fails(2, "with its zone");
        Reading.of("key,value,expires\na,b,2030-02-30T01:00:00Z").fails(2, "'2030-02-30");
    }

    @Test
    void anApplicationsColumnBecomesTheExpiryOnlyByChoice() throws Exception {
        Reading.of("key,expires\na,2031-01-01T00:00:00Z\n", "--row-as-json").fails(2, "--expires-column ''");
    }

    @Test
    void rowsBetweenTwoStrayQuotationMarksStopTheImport() throws Exception {
        Reading.of("key\tvalue\na\t\"Hello\nb\tx\nc\tscreen 15\"\n").fails(2, "--no-quotes");
        assertThat(Reading.of(CLEAN.replace(',', '\t')).errors).isEmpty();
        Reading.of("key\tvalue\na\t\"x\ty\nz\"\n").gives("a=x\ty\nz");
    }

    @Test
    void aSecondHeaderInAnotherOrderStopsTheImport() throws Exception {
        Reading.of("key,value\na,1\nValue,Key\n2,b\n").fails(3, "another order");
        Reading.of("key,value\na,1\n\ufeffValue,Key\n2,b\n").fails(3, "another order");
        Reading.of("key,value\na,1\n\ufeffValue,Key\n2,b\n", "--accept=unclear-header")
                .fails(3, "byte order mark");
    }

    @Test
    void aRowOfTotalsStopsTheImport() throws Exception {
        assertThat(Reading.of(CLEAN + "Total,,60").errors)
                .singleElement()
                .asString()
                .contains("'Total'");
    }

    @Test
    void spacesAreDataUnlessTheHeaderHasThemToo() throws Exception {
        Reading.of("key,value\na, b \n").gives("a= b ");
        Reading.of("key, value\na, b\n").fails(2, "--spaces");
        Reading.of("key, value\na, b\n", "--spaces=keep").gives("a= b");
        Reading.of("key, value\na, \" b,\"\n", "--spaces=trim").gives("a= b,");
    }
}
