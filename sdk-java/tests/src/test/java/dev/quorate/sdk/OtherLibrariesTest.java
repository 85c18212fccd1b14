package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SDK in a program that has a grpc-core of another release. A class loader plays that release: it gives the jar another version, and hides a class. */
class OtherLibrariesTest {
    private static final String MIXTURE =
            "mixes releases of gRPC \\(grpc-api [0-9.]+, grpc-core 1\\.2\\.3, grpc-netty-shaded [0-9.]+\\)";

    private final FakeCluster cluster = new FakeCluster(1);

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    @Tag("full")
    void aConflictThatShowsInACallIsNamedWithItsCure() throws Exception {
        assertThat(putBeside("1.2.3", "io.grpc.internal.KeepAliveManager$ClientKeepAlivePinger"))
                .startsWith(QuorateException.class.getName())
                .containsPattern(MIXTURE)
                .contains("io.grpc:grpc-bom")
                .doesNotContain("Panic");
    }

    @Test
    void aConflictThatShowsAtTheStartIsNamedAlsoIfTheVersionsAreUnknown() throws Exception {
        assertThat(putBeside("", "io.grpc.internal.ManagedChannelImplBuilder"))
                .startsWith(IllegalStateException.class.getName())
                .contains("ManagedChannelImplBuilder", "io.grpc:grpc-bom");
    }

    @Test
    void aMixtureThatWorksIsNotRefused() throws Exception {
        assertThat(putBeside("1.2.3", "none")).isEqualTo("acknowledged");
    }

    private String putBeside(String coreVersion, String missingClass) throws Exception {
        // It stays open, because gRPC's threads still load classes after the client is closed.
        ClassLoader libraries = new OtherRelease(coreVersion, missingClass);
        @SuppressWarnings("unchecked")
        UnaryOperator<String> program = (UnaryOperator<String>)
                libraries.loadClass(Program.class.getName()).getConstructor().newInstance();
        return program.apply(cluster.nodes.get(0).address());
    }

    /** Takes a seed, and says how its put has ended. */
    public static final class Program implements UnaryOperator<String> {
        @Override
        public String apply(String seed) {
            try (QuorateClient client = QuorateClient.builder()
                    .seeds(seed)
                    .requestTimeout(QuorateClient.LONGEST_TIMEOUT)
                    .attemptTimeout(QuorateClient.LONGEST_TIMEOUT)
                    .build()) {
                client.bucket("default", Codec.utf8()).put("k", "v");
                return "acknowledged";
            } catch (RuntimeException failure) {
                return failure.toString();
            }
        }
    }

    private static final class OtherRelease extends URLClassLoader {
        private final String coreVersion;
        private final String missingClass;

        /** @param coreVersion empty for none */
        OtherRelease(String coreVersion, String missingClass) throws IOException {
            super(new URL[0], ClassLoader.getPlatformClassLoader());
            this.coreVersion = coreVersion;
            this.missingClass = missingClass;
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missingClass)) {
                throw new ClassNotFoundException(name);
            }
            // These are shared: a second copy of Netty would take the native library from the first.
            return name.startsWith("org.slf4j.") || name.startsWith("io.grpc.netty.shaded.io.netty.")
                    ? OtherLibrariesTest.class.getClassLoader().loadClass(name)
                    : super.findClass(name);
        }

        @Override
        protected Package definePackage(String name, Manifest original, URL jar) {
            if (!name.equals("io.grpc.internal")) {
                return super.definePackage(name, original, jar);
            }
            Manifest manifest = new Manifest();
            if (!coreVersion.isEmpty()) {
                manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, coreVersion);
            }
            return super.definePackage(name, manifest, jar);
        }
    }
}
