package dev.quorate.sdk.transport;

import io.grpc.LoadBalancerRegistry;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Names what is wrong with gRPC on a program's class path. gRPC's libraries call each other's internal classes, so they must be of one release, but Maven
 * chooses the version of each by itself. Some mixtures work all the same, so a mixture alone gets only a warning.
 */
public final class GrpcLibraries {
    /** The libraries that depend on each other's internals, with a class of each. */
    private static final Map<String, String> CLASSES = Map.of(
            "grpc-api", "io.grpc.Status",
            "grpc-core", "io.grpc.internal.GrpcUtil",
            "grpc-netty-shaded", "io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder");

    private static final String ALIGN = "give all io.grpc libraries the same version: import io.grpc:grpc-bom in"
            + " Maven's dependencyManagement, or as a platform in Gradle";

    /** Causes may form a cycle. */
    private static final int MOST_CAUSES = 16;

    private GrpcLibraries() {}

    /**
     * Runs the first use of gRPC.
     *
     * @throws IllegalStateException if the libraries are incomplete or do not fit together
     */
    public static <T> T start(Supplier<T> firstUse) {
        try {
            requireLoadBalancer();
            T started = firstUse.get();
            String mixture = mixture();
            if (mixture != null) {
                LoggerFactory.getLogger("dev.quorate.sdk.QuorateClient")
                        .warn("{}, which gRPC does not support; {}", mixture, ALIGN);
            }
            return started;
        } catch (RuntimeException | LinkageError | ServiceConfigurationError failed) {
            String conflict = conflictBehind(failed);
            if (conflict == null) {
                throw failed;
            }
            throw new IllegalStateException(conflict, failed);
        }
    }

    /** Fat jars that keep only one of several service files lose gRPC's plug-ins; say so instead of failing obscurely later. */
    private static void requireLoadBalancer() {
        if (LoadBalancerRegistry.getDefaultRegistry().getProvider("pick_first") == null) {
            throw new IllegalStateException("gRPC's load balancer is missing from the class path: when building one jar"
                    + " of several, merge META-INF/services (Maven Shade: ServicesResourceTransformer)");
        }
    }

    /** The conflict and its cure, if a class or one of its members was missing; null for any other failure. */
    static @Nullable String conflictBehind(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof NoClassDefFoundError
                    || cause instanceof IncompatibleClassChangeError
                    || cause instanceof VerifyError) {
                // A jar of all dependencies has lost their versions.
                String mixture = mixture();
                return mixture == null
                        ? "a library on the class path is missing, or has a version that does not fit (" + cause
                                + "); use the versions of gRPC and protobuf-java that the SDK's README names, and "
                                + ALIGN
                        : mixture + ", which do not work together; " + ALIGN;
            }
        }
        return null;
    }

    /** Null if the versions are equal or unknown. */
    private static @Nullable String mixture() {
        SortedMap<String, String> versions = new TreeMap<>();
        CLASSES.forEach((library, type) -> {
            String version = versionOf(type);
            if (version != null) {
                versions.put(library, version);
            }
        });
        return Set.copyOf(versions.values()).size() < 2
                ? null
                : versions.entrySet().stream()
                        .map(library -> library.getKey() + " " + library.getValue())
                        .collect(Collectors.joining(", ", "the class path mixes releases of gRPC (", ")"));
    }

    private static @Nullable String versionOf(String type) {
        try {
            return Class.forName(type, false, GrpcLibraries.class.getClassLoader())
                    .getPackage()
                    .getImplementationVersion();
        } catch (ClassNotFoundException | LinkageError unloadable) {
            return null;
        }
    }
}
