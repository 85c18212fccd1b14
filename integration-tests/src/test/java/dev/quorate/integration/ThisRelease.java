package dev.quorate.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The version of the working tree, and the packages that its build has made. */
final class ThisRelease {
    static final Path CHECKOUT =
            Path.of(System.getProperty("repository", "..")).toAbsolutePath().normalize();

    private ThisRelease() {}

    /** As the root {@code pom.xml} has it, which between releases ends in {@code -SNAPSHOT}. */
    static String version() throws IOException {
        return Pattern.compile("<version>(.+?)</version>")
                .matcher(Files.readString(CHECKOUT.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    static Path archive() throws IOException {
        return CHECKOUT.resolve("distribution/target/quorate-" + version() + ".tar.gz");
    }

    static Path debianPackage() throws IOException {
        return CHECKOUT.resolve("distribution/target/quorate_" + version() + "_all.deb");
    }
}
