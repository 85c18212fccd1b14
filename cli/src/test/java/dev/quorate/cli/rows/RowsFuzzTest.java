package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random rows come back unchanged, and damaged input ends in rows or messages, never in another exception. */
final class RowsFuzzTest {
    private static final int SEEDS = (int) (2000 * Double.parseDouble(System.getProperty("seeds.factor", "1")));
    private static final String[] PIECES = {
        "a",
        "0",
        "-",
        ",",
        ";",
        "\t",
        "|",
        "\"",
        "\\",
        "\n",
        "\r",
        " ",
        "é",
        "😀",
        "\0",
        "{",
        "}",
        "[",
        "]",
        ":",
        "null",
        "@",
        "%",
        "/",
        "9999999999",
        "\ufeff"
    };

    @Test
    void anyTextComesBackUnchanged() throws Exception {
        FileOptions options = Reading.options("--escapes=none");
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            char delimiter = ",;\t|".charAt(random.nextInt(4));
            String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
            boolean table = random.nextBoolean();
            StringBuilder file = new StringBuilder(table ? "key" + delimiter + "value" + end : "");
            List<String> expected = new ArrayList<>();
            for (int row = 0; row < 3; row++) {
                String key = text(random) + "k";
                String value = text(random);
                expected.add(key + "=" + value);
                file.append(
                                table
                                        ? quoted(key) + delimiter + quoted(value)
                                        : new Gson().toJson(Map.of("key", key, "value", value)))
                        .append(end);
            }
            byte[] bytes = file.toString().getBytes(random.nextBoolean() ? UTF_8 : StandardCharsets.UTF_16);
            assertThat(Reading.of(new ByteArrayInputStream(bytes), options, EnumSet.allOf(Hazard.class))
                            .values())
                    .as("seed %d", seed)
                    .isEqualTo(expected);
        }
    }

    @Test
    void anyTextComesBackFromTheEscapesOfADatabase() throws Exception {
        FileOptions options = Reading.options("--escapes=backslash", "--no-quotes");
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean mysql = random.nextBoolean();
            StringBuilder file = new StringBuilder("key\tvalue\n");
            List<String> expected = new ArrayList<>();
            for (int row = 0; row < 3; row++) {
                String key = text(random) + " ";
                String value = text(random);
                expected.add(key + "=" + value);
                file.append(escaped(key, mysql))
                        .append('\t')
                        .append(escaped(value, mysql))
                        .append('\n');
            }
            assertThat(Reading.of(
                                    new ByteArrayInputStream(file.toString().getBytes(UTF_8)),
                                    options,
                                    EnumSet.allOf(Hazard.class))
                            .values())
                    .as("seed %d", seed)
                    .isEqualTo(expected);
        }
    }

    private static String escaped(String cell, boolean mysql) {
        String text = cell.replace("\\", "\\\\");
        return mysql
                ? text.replace("\t", "\\\t").replace("\n", "\\\n").replace("\0", "\\0")
                : text.replace("\t", "\\t").replace("\n", "\\n").replace("\r", "\\r");
    }

    @Test
    @Tag("full")
    void damagedInputEndsInRowsOrInMessagesWithALine() throws Exception {
        String table = "key,value,ttl,expires\na,\"b\nc\",60,\nd,e,,2031-01-01T00:00:00Z\n";
        fuzz(table);
        fuzz(table, "--row-as-json");
        fuzz(table, "--no-header");
        fuzz("key,value,ttl\na,'b\\'\\n',60\nd,\\\ne,\\N\n\\.\n", "--escapes=backslash");
        fuzz(
                "{'keyBase64':'/w==','bucketType':'set','siblings':[{'value':{'a':[1.5,true]},'ttl':'5m'},{'valueBase64':'AA==','expires':1893456060}]}\n");
        fuzz(
                "{'Item':{'k':{'B':'AA=='},'t':{'N':'1893456060'},'m':{'M':{'l':{'L':[{'NS':['1e3']},{'S':''}]}}}}}\n",
                "--key-attribute=k",
                "--ttl-attribute=t");
    }

    private static void fuzz(String sample, String... arguments) throws InterruptedException {
        FileOptions options = Reading.options(arguments);
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            StringBuilder text = new StringBuilder(sample.replace('\'', '"'));
            for (int edits = random.nextInt(3); edits >= 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(at, at + random.nextInt(4), PIECES[random.nextInt(PIECES.length)]);
            }
            byte[] bytes = text.toString().getBytes(UTF_8);
            if (random.nextInt(4) == 0) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                Reading reading = Reading.of(new ByteArrayInputStream(bytes), options);
                assertThat(reading.errors).as("seed %d", seed).allMatch(error -> error.startsWith("in, line "));
                // Damage can join all lines of a table into its header.
                if (sample.startsWith("{")) {
                    assertThat(reading.rows.size() + reading.errors.size())
                            .as("seed %d", seed)
                            .isPositive();
                }
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + text, e);
            }
        }
    }

    @Test
    @Tag("full")
    void gzipThatIsCutAnywhereFailsAndGivesNoHalfRow() throws Exception {
        byte[] first = Reading.gzip("key,value\na," + "x".repeat(TableHeader.SEARCHED_CHARS) + "\n");
        byte[] second = Reading.gzip("b,whole\n");
        FileOptions options = Reading.options();
        // As from a pipe, nothing is available between the members.
        Reading whole = Reading.of(
                new SequenceInputStream(new ByteArrayInputStream(first), new ByteArrayInputStream(second)), options);
        assertThat(whole.errors).isEmpty();
        assertThat(whole.rows).hasSize(2);
        ByteString both = ByteString.copyFrom(first).concat(ByteString.copyFrom(second));
        for (int length = 2; length < both.size(); length++) {
            if (length != first.length) {
                Reading cut = Reading.of(both.substring(0, length).newInput(), options);
                assertThat(cut.errors)
                        .as("%d bytes", length)
                        .singleElement()
                        .asString()
                        .contains("the gzip data is");
                assertThat(cut.values()).isSubsetOf(whole.values());
            }
        }
    }

    @Test
    void noUrlShowsItsPassword() {
        assertThat(RedisUrl.parse("rediss://app:a%25+@/:b@[::1]:7/2", "other"))
                .isEqualTo(new RedisUrl(true, "app", "a%+@/:b", "[::1]", 7, 2, true));
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String shown;
            try {
                shown = RedisUrl.parse(
                                "redis://" + text(random) + "secret" + text(random) + "@host"
                                        + (random.nextBoolean() ? "" : text(random)),
                                null)
                        .toString();
            } catch (CommandFailure refused) {
                shown = refused.text() + refused.getCause();
            }
            assertThat(shown).as("seed %d", seed).doesNotContain("secret");
        }
    }

    private static String text(SplittableRandom random) {
        return random.ints(random.nextInt(8), 0, PIECES.length)
                .mapToObj(i -> PIECES[i])
                .collect(Collectors.joining());
    }

    private static String quoted(String cell) {
        return '"' + cell.replace("\"", "\"\"") + '"';
    }
}
