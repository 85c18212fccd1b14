package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@link Codec#json} in a program that lacks some of Jackson's classes. */
class JacksonLibrariesTest {
    @Test
    void annotationsOfAnOlderReleaseAreNamedWithTheReleaseThatIsNeeded() throws IOException {
        // Those of Spring Boot 3.5 lack this class.
        assertFailsWithout(
                "com.fasterxml.jackson.annotation.JsonSerializeAs",
                "com.fasterxml.jackson.core:jackson-annotations "
                        + JsonValue.class.getPackage().getImplementationVersion() + " or newer");
    }

    @Test
    void aMissingLibraryIsNamed() throws IOException {
        assertFailsWithout("tools.jackson.", "add the dependency tools.jackson.core:jackson-databind");
        assertFailsWithout("tools.jackson.core.", "jackson-core none");
    }

    private static void assertFailsWithout(String hiddenPrefix, String message) throws IOException {
        try (Hiding libraries = new Hiding(hiddenPrefix)) {
            // The JVM reports another error once a class has failed to initialize.
            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> libraries
                                .loadClass(Codec.class.getName())
                                .getMethod("json", Class.class)
                                .invoke(null, String.class))
                        .cause()
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining(message);
            }
        }
    }

    private static final class Hiding extends URLClassLoader {
        private final String prefix;

        Hiding(String prefix) throws IOException {
            super(new URL[0], ClassLoader.getPlatformClassLoader());
            this.prefix = prefix;
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith(prefix)) {
                throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
        }
    }
}
