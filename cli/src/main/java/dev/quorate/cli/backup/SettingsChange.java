package dev.quorate.cli.backup;

import com.google.protobuf.Duration;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.admin.v1.BucketSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** How a restore changes the settings of a bucket that exists, in the words of {@code kvctl bucket set}. */
record SettingsChange(BucketSettings before, BucketSettings after) {

    boolean isEmpty() {
        return changed().isEmpty();
    }

    /** For example {@code --ttl none instead of 30m}. */
    String text() {
        return changed().stream()
                .map(option -> option + " " + options(after).get(option) + " instead of "
                        + options(before).get(option))
                .collect(Collectors.joining(", "));
    }

    String undoOptions() {
        return changed().stream()
                .map(option -> option + " " + options(before).get(option))
                .collect(Collectors.joining(" "));
    }

    private List<String> changed() {
        Map<String, String> wanted = options(after);
        return options(before).entrySet().stream()
                .filter(option -> !option.getValue().equals(wanted.get(option.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Without {@code --local}, which a restore never changes. */
    private static Map<String, String> options(BucketSettings settings) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("--r", Integer.toString(settings.getR()));
        options.put("--w", Integer.toString(settings.getW()));
        options.put("--read-mode", word(settings.getReadMode(), "MODE_"));
        options.put("--write-mode", word(settings.getWriteMode(), "MODE_"));
        options.put("--blind-writes", word(settings.getBlindWrites(), "BLIND_WRITES_"));
        options.put("--read-repair", word(settings.getReadRepair(), "READ_REPAIR_"));
        options.put("--ttl", time(settings.getExpireAfter()));
        options.put("--changes", time(settings.getChanges()));
        return options;
    }

    private static String time(Duration time) {
        return time.getSeconds() == 0 ? "none" : Lifetimes.text(time);
    }

    private static String word(Enum<?> value, String prefix) {
        return value.name().replace(prefix, "").replace('_', '-').toLowerCase(Locale.ROOT);
    }
}
