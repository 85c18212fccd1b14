package dev.quorate.cli.local;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The garbage collector of the small JVMs that kvctl starts. A JVM also reads options from its environment, and does not start with two collectors. */
public final class SerialCollector {
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

    private SerialCollector() {}

    /** The option that chooses it, or no option if the environment of the new JVM names a collector. */
    public static List<String> unlessOneIsNamed(Map<String, String> environment) {
        boolean named = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .anyMatch(variable -> COLLECTOR
                        .matcher(environment.getOrDefault(variable, ""))
                        .find());
        return named ? List.of() : List.of("-XX:+UseSerialGC");
    }
}
