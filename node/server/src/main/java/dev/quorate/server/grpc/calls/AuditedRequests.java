package dev.quorate.server.grpc.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.server.tls.Caller;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** The origin and the fields of a request for the audit log. Bytes are left out, and so are texts whose name suggests a secret, also in requests that are added later. */
final class AuditedRequests {
    private static final String HIDDEN = "(hidden)";
    private static final Pattern SECRET = Pattern.compile("(.*_)?(key|token|secret|seed|authority|certificate)");

    private AuditedRequests() {}

    /** The certificate and the address of the other end of a connection. */
    static Map<String, String> origin(Attributes transport) {
        Map<String, String> fields = new LinkedHashMap<>();
        Caller caller = Caller.of(transport);
        if (caller.kind() != Caller.Kind.NONE) {
            fields.put("certificate", caller.kind().name().toLowerCase(Locale.ROOT) + " " + caller.name());
        }
        fields.put("address", "unknown");
        if (transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress socket) {
            String host = socket.getAddress().getHostAddress();
            fields.put("address", (host.contains(":") ? "[" + host + "]" : host) + ":" + socket.getPort());
        }
        return fields;
    }

    static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        message.getAllFields().forEach((field, value) -> fields.put(field.getName(), shown(field, value)));
        return fields;
    }

    private static Object shown(FieldDescriptor field, Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(each -> shown(field, each)).toList();
        }
        if (value instanceof Message message) {
            return fields(message);
        }
        if (value instanceof ByteString bytes) {
            return field.getContainingType().equals(Right.getDescriptor()) ? bytes.toStringUtf8() : HIDDEN;
        }
        if (value instanceof EnumValueDescriptor constant) {
            return constant.getName();
        }
        return value instanceof String && SECRET.matcher(field.getName()).matches() ? HIDDEN : value;
    }
}
