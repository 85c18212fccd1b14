package dev.quorate.cli.program;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The variables with which kvctl was called. Its launcher is a shell script, which overwrites those that have the names of its own, sets the locale, and may
 * drop names such as {@code log.level}. So the launcher passes on a copy: entries that end with a zero byte, in Base64, cut into numbered variables.
 */
final class CallerEnvironment {
    private static final String PART = "KVCTL_CALLER_";

    private CallerEnvironment() {}

    /** Changes the variables of this process back. Without a copy among them, they stay as they are. */
    static void restore(Map<String, String> variables) {
        StringBuilder copy = new StringBuilder();
        for (int part = 1; variables.containsKey(PART + part); part++) {
            copy.append(variables.get(PART + part));
        }
        if (copy.isEmpty()) {
            return;
        }
        Map<String, String> original = parse(Base64.getDecoder().decode(copy.toString()));
        // An entry that is left alone keeps its bytes, also if they are not valid in the JVM's encoding.
        variables.entrySet().removeIf(entry -> !original.remove(entry.getKey(), entry.getValue()));
        variables.putAll(original);
    }

    private static Map<String, String> parse(byte[] entries) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String entry :
                new String(entries, Charset.forName(System.getProperty("native.encoding"))).split("\0", -1)) {
            int equalsSign = entry.indexOf('=');
            if (equalsSign > 0) {
                variables.putIfAbsent(entry.substring(0, equalsSign), entry.substring(equalsSign + 1));
            }
        }
        return variables;
    }
}
