package dev.quorate.benchmarks.report;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The change from an older result to a new one, in percent of the older.
 *
 * @param settingsDiffer whether the two measured different things
 */
public record Comparison(double throughput, double p50, double p99, boolean settingsDiffer) {
    private static final int MAX_FILE_BYTES = 8 << 20;

    public static JsonObject read(Path file) {
        return read(file, "kvctl bench", List.of("throughput", "responseMicros"), json -> json);
    }

    /** Reads a result that the command has saved, recognised by its fields. */
    public static <T> T read(Path file, String command, List<String> fields, Function<JsonObject, T> parse) {
        String next = "results are written with " + command + " --save FILE";
        FileLimit size = new FileLimit("a saved result", MAX_FILE_BYTES, next);
        try {
            JsonObject json = JsonParser.parseString(new String(size.read(file), StandardCharsets.UTF_8))
                    .getAsJsonObject();
            if (!json.keySet().containsAll(fields)) {
                throw new JsonParseException("this is not a result of " + command);
            }
            return parse.apply(json);
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException | RuntimeException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage(), next, e);
        }
    }

    public static Comparison of(JsonObject before, JsonObject after) {
        return new Comparison(
                change(
                        before.get("throughput").getAsDouble(),
                        after.get("throughput").getAsDouble()),
                change(responseMicros(before, "p50"), responseMicros(after, "p50")),
                change(responseMicros(before, "p99"), responseMicros(after, "p99")),
                !comparable(before).equals(comparable(after)));
    }

    private static double responseMicros(JsonObject result, String percentile) {
        return result.getAsJsonObject("responseMicros").get(percentile).getAsDouble();
    }

    /** All settings but the addresses of the nodes. */
    private static JsonObject comparable(JsonObject result) {
        JsonObject settings = result.getAsJsonObject("settings").deepCopy();
        settings.remove("nodes");
        return settings;
    }

    private static double change(double before, double after) {
        return before == 0 ? 0 : (after / before - 1) * 100;
    }

    public boolean worseThan(double tolerancePercent) {
        return throughput < -tolerancePercent || p99 > 2 * tolerancePercent;
    }

    public String text() {
        String text = format("compared     throughput %+.1f %%, p50 %+.1f %%, p99 %+.1f %%", throughput, p50, p99);
        return settingsDiffer ? text + "\nwarning: the settings of the two results differ" : text;
    }
}
