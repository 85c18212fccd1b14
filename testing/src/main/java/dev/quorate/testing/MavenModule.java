package dev.quorate.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The module whose tests run in this JVM.
 *
 * @param name its folder in the checkout, such as {@code node/server}
 */
record MavenModule(Path checkout, String name) {
    /** Surefire redirects {@code System.err} into the reports, but shows what is written to the file descriptor. */
    static final PrintStream CONSOLE =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    /** Empty unless Maven has started this JVM. A development tool has its own reports. */
    static Optional<MavenModule> current() {
        return Optional.ofNullable(System.getProperty("test.checkout"))
                .map(Path::of)
                .map(checkout -> new MavenModule(
                        checkout,
                        checkout.relativize(Path.of(System.getProperty("basedir")))
                                .toString()));
    }

    /** The command that runs one class, or one method if {@code method} is not empty. */
    String commandFor(String className, String method) {
        String simpleName = className.substring(className.lastIndexOf('.') + 1);
        String test = "'" + simpleName + (method.isEmpty() ? "" : "#" + method) + "'";
        // Not the phase test: some tests start the jars.
        return simpleName.split("\\$")[0].endsWith("IT")
                ? "./mvnw verify -pl " + name + " -am -Dtest=none -Dit.test=" + test
                : "./mvnw package -pl " + name + " -am -Dtest=" + test;
    }
}
