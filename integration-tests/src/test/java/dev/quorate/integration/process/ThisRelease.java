package dev.quorate.integration.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The version of the working tree, and the packages that its build has made. */
public final class ThisRelease {
    public static final Path CHECKOUT =
            Path.of(System.getProperty("repository", "..")).toAbsolutePath().normalize();

    private ThisRelease() {}

    /** As the root {@code pom.xml} has it, which between releases ends in {@code -SNAPSHOT}. */
    public static String version() throws IOException {
        return Pattern.compile("<version>(.+?)</version>")
                .matcher(Files.readString(CHECKOUT.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    public static Path archive() throws IOException {
        return CHECKOUT.resolve("distribution/target/quorate-" + version() + ".tar.gz");
    }

    public static Path debianPackage() throws IOException {
        return CHECKOUT.resolve("distribution/target/quorate_" + version() + "_all.deb");
    }
}
