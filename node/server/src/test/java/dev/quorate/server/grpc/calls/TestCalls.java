package dev.quorate.server.grpc.calls;

import com.google.protobuf.Message;
import dev.quorate.core.runtime.Capacity;
import java.util.Map;

/** The parts of a call, for tests that have no listener to make them. */
public final class TestCalls {
    private TestCalls() {}

    public static ClientConnection connectionWithoutSocket(Capacity capacity) {
        return new ClientConnection(capacity, null, 1024);
    }

    public static Map<String, Object> auditedFields(Message request) {
        return AuditedRequests.fields(request);
    }
}
