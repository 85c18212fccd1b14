package dev.quorate.server.grpc.wire;

import dev.quorate.core.model.Check;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.List;

/** Binds a service whose methods have other marshallers than the generated ones. */
public final class WireService {
    private WireService() {}

    /** @param generated gives the name, and the schema that reflection shows */
    public static ServerServiceDefinition of(ServiceDescriptor generated, List<ServerMethodDefinition<?, ?>> methods) {
        Check.state(
                methods.size() == generated.getMethods().size(),
                "%s has %d methods, of which %d are bound",
                generated.getName(),
                generated.getMethods().size(),
                methods.size());
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(generated.getName()).setSchemaDescriptor(generated.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }
}
