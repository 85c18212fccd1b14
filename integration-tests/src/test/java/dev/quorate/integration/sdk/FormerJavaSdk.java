package dev.quorate.integration.sdk;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Loads the Java SDK of a former release, and today's driver for it, into this JVM. They share gRPC and the other libraries, whose code is compiled already. */
final class FormerJavaSdk extends URLClassLoader {
    private FormerJavaSdk(URL[] classPath) {
        super(classPath, FormerJavaSdk.class.getClassLoader());
    }

    /** @param classes take the place of the SDK's */
    static FormerJavaSdk of(Path classes) throws IOException {
        List<URL> classPath = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        return new FormerJavaSdk(classPath.toArray(URL[]::new));
    }

    SdkDriver startDriver() {
        try {
            Constructor<?> driver = loadClass(JavaDriver.class.getName()).getDeclaredConstructor();
            driver.setAccessible(true);
            return (SdkDriver) driver.newInstance();
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("cannot start a driver with the former SDK", failed);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (Stream.of(
                        "dev.quorate.sdk.",
                        JavaDriver.class.getName(),
                        JavaPartitionSteps.class.getName(),
                        JavaJsonCodecs.class.getName())
                .noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
