package dev.quorate.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.server.access.MethodRights.Need;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.health.v1.HealthGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MethodRightsTest {
    private static final Path PROTO = Path.of("../../proto/src/main/proto/quorate");
    private static final Pattern SERVICE =
            Pattern.compile("java_package = \"(.*?)\"|^service (\\w+)", Pattern.MULTILINE);

    /** Those of all .proto files, so that a new service is found without a change here. */
    private static List<String> methods() throws Exception {
        List<ServiceDescriptor> services = new ArrayList<>(List.of(
                HealthGrpc.getServiceDescriptor(),
                ChannelzGrpc.getServiceDescriptor(),
                io.grpc.reflection.v1.ServerReflectionGrpc.getServiceDescriptor(),
                io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor()));
        try (Stream<Path> files = Files.walk(PROTO)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String javaPackage = "";
                for (Matcher found = SERVICE.matcher(Files.readString(file)); found.find(); ) {
                    if (found.group(1) != null) {
                        javaPackage = found.group(1);
                    } else {
                        services.add((ServiceDescriptor) Class.forName(javaPackage + "." + found.group(2) + "Grpc")
                                .getMethod("getServiceDescriptor")
                                .invoke(null));
                    }
                }
            }
        }
        return services.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .toList();
    }

    @Test
    void everyMethodOfEveryServiceHasItsLine() throws Exception {
        assertThat(MethodRights.methods())
                .as("the table in MethodRights")
                .containsExactlyInAnyOrderElementsOf(methods());
    }

    @Test
    void administrationNeedsAnAdminAndIsAuditedUnlessItOnlyReads() {
        for (String method : MethodRights.methods()) {
            // GetFamily reads secrets. A renewal only prolongs a reservation that was audited.
            if (method.matches("quorate\\.admin\\..*/(Get(?!Family)|List|Inspect|Check|Await|Renew).*")) {
                assertThat(MethodRights.of(method)).as(method).isIn(Need.ADMIN, Need.FOUNDING);
            } else if (method.startsWith("quorate.admin.")) {
                assertThat(MethodRights.of(method)).as(method).isIn(Need.AUDITED, Need.FOUNDING);
            }
        }
    }
}
