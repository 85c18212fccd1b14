package dev.quorate.sdk;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says why Jackson 3 cannot be linked. It shares {@code jackson-annotations} with Jackson 2, so a BOM that manages Jackson 2, as that of Spring Boot 3 does,
 * gives it an older release than it needs.
 */
final class JacksonLibraries {
    private static final String ABSENT = "none";
    private static final Pattern MINOR = Pattern.compile("3\\.(\\d{1,4})\\b");

    /** Jackson 3.0 has the annotations 2.20, 3.1 has 2.21, and so on. */
    private static final int FIRST_ANNOTATIONS = 20;

    private JacksonLibraries() {}

    /** False if a class of the program is at fault. */
    static boolean areBlamedBy(LinkageError error) {
        StackTraceElement[] stack = error.getStackTrace();
        return stack.length > 0 && stack[0].getClassName().startsWith("tools.jackson.");
    }

    static IllegalStateException explain(LinkageError error) {
        return new IllegalStateException(cure() + ", or pass another JSON library to Codec.of", error);
    }

    private static String cure() {
        // These classes extend nothing of the other libraries, so each loads without them.
        String databind = releaseOf("tools.jackson.databind.PropertyMetadata");
        if (databind.equals(ABSENT)) {
            return "Codec.json needs Jackson 3: add the dependency tools.jackson.core:jackson-databind";
        }
        Matcher minor = MINOR.matcher(databind);
        String needed = minor.lookingAt()
                ? "2." + (FIRST_ANNOTATIONS + Integer.parseInt(minor.group(1))) + " or newer"
                : "of the release that jackson-databind depends on";
        return "Codec.json found libraries of Jackson that do not fit together (jackson-databind " + databind
                + ", jackson-core " + releaseOf("tools.jackson.core.Version")
                + ", jackson-annotations " + releaseOf("com.fasterxml.jackson.annotation.JsonValue")
                + "). The first two must have one release, and need com.fasterxml.jackson.core:jackson-annotations "
                + needed + ", which the BOM of Spring Boot 3 lowers: add that dependency with its version";
    }

    private static String releaseOf(String className) {
        try {
            Class<?> found = Class.forName(className, false, JacksonLibraries.class.getClassLoader());
            return Objects.requireNonNullElse(found.getPackage().getImplementationVersion(), "unknown");
        } catch (ClassNotFoundException absent) {
            return ABSENT;
        }
    }
}
