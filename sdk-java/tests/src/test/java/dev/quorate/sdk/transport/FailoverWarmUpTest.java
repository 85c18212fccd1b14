package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class FailoverWarmUpTest {
    @Test
    void itsClassesExistInOurVersionOfGrpc() {
        FailoverWarmUp.run();

        assertThat(FailoverWarmUp.CLASSES).allMatch(FailoverWarmUp::loadWithNested);
    }

    @Test
    void itLoadsTheDescriptorsThatTheFirstRefusalNeeds() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        Set<String> loaded = ConcurrentHashMap.newKeySet();
        try (URLClassLoader fresh = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                loaded.add(name);
                return super.findClass(name);
            }
        }) {
            fresh.loadClass(FailoverWarmUp.class.getName()).getMethod("run").invoke(null);
        }

        assertThat(loaded).contains("com.google.rpc.ErrorDetailsProto");
    }

    @Test
    void aClassThatAnotherVersionLacksIsSkipped() {
        assertThat(FailoverWarmUp.loadWithNested("io.grpc.internal.Renamed")).isFalse();
    }
}
