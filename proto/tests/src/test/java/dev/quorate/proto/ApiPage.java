package dev.quorate.proto;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Writes the API as Markdown: the calls and types for applications, and the calls for operators. */
final class ApiPage {
    private static final String CLIENT_PACKAGE = "quorate.kv.v1";

    /** Where a declaration stands, as the field numbers and indexes by which protoc files its comment. */
    private record Place(FileDescriptorProto file, List<Integer> path) {
        <T> void each(int field, List<T> declarations, BiConsumer<T, Place> visitor) {
            for (int i = 0; i < declarations.size(); i++) {
                List<Integer> inner = new ArrayList<>(path);
                inner.addAll(List.of(field, i));
                visitor.accept(declarations.get(i), new Place(file, inner));
            }
        }

        String comment() {
            return prose(file.getSourceCodeInfo().getLocationList().stream()
                    .filter(location -> location.getPathList().equals(path))
                    .findFirst()
                    .orElseThrow()
                    .getLeadingComments());
        }
    }

    private final StringBuilder page = new StringBuilder();

    private ApiPage() {}

    static String of(FileDescriptorSet protocol) {
        ApiPage writer = new ApiPage();
        writer.block("## Calls for applications");
        files(protocol, CLIENT_PACKAGE).forEach(writer::services);
        writer.block("## Messages and enums");
        files(protocol, CLIENT_PACKAGE).forEach(writer::types);
        writer.block("## Calls for operators");
        files(protocol, "quorate.admin.v1").forEach(writer::services);
        return writer.page.toString();
    }

    /** Without the error reasons, which have a page of their own. */
    private static List<Place> files(FileDescriptorSet protocol, String packageName) {
        return protocol.getFileList().stream()
                .filter(file ->
                        file.getPackage().equals(packageName) && !file.getName().endsWith("error_reason.proto"))
                .sorted(Comparator.comparing(FileDescriptorProto::getName))
                .map(file -> new Place(file, List.of()))
                .toList();
    }

    private void services(Place root) {
        root.each(FileDescriptorProto.SERVICE_FIELD_NUMBER, root.file().getServiceList(), this::service);
    }

    private void types(Place root) {
        root.each(
                FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER,
                root.file().getMessageTypeList(),
                (type, at) -> message("", type, at));
        root.each(
                FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER,
                root.file().getEnumTypeList(),
                (type, at) -> enumeration("", type, at));
    }

    private void service(ServiceDescriptorProto service, Place place) {
        String file = place.file().getName();
        heading(service.getName(), place);
        block("The service is defined in [`" + file + "`](../../proto/src/main/proto/" + file + ").");
        block("|Call|Request|Response|Meaning|\n|---|---|---|---|");
        place.each(
                ServiceDescriptorProto.METHOD_FIELD_NUMBER,
                service.getMethodList(),
                (method, at) -> row(
                        method.getName(),
                        (method.getClientStreaming() ? "stream of " : "") + reference(method.getInputType()),
                        (method.getServerStreaming() ? "stream of " : "") + reference(method.getOutputType()),
                        at.comment()));
    }

    private void message(String outer, DescriptorProto message, Place place) {
        String name = outer + message.getName();
        heading(name, place);
        block("|Field|Type|Meaning|\n|---|---|---|");
        place.each(
                DescriptorProto.FIELD_FIELD_NUMBER,
                message.getFieldList(),
                (field, at) -> row(field.getName(), type(message, field), at.comment()));
        place.each(
                DescriptorProto.NESTED_TYPE_FIELD_NUMBER,
                message.getNestedTypeList(),
                (type, at) -> message(name + ".", type, at));
        place.each(
                DescriptorProto.ENUM_TYPE_FIELD_NUMBER,
                message.getEnumTypeList(),
                (type, at) -> enumeration(name + ".", type, at));
    }

    private void enumeration(String outer, EnumDescriptorProto type, Place place) {
        heading(outer + type.getName(), place);
        block("|Value|Meaning|\n|---|---|");
        place.each(
                EnumDescriptorProto.VALUE_FIELD_NUMBER,
                type.getValueList(),
                (value, at) -> row(value.getName(), at.comment()));
    }

    private static String type(DescriptorProto message, FieldDescriptorProto field) {
        String type = field.hasTypeName()
                ? reference(field.getTypeName())
                : field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
        if (field.getProto3Optional()) {
            return "optional " + type;
        }
        if (field.hasOneofIndex()) {
            return type + ", in oneof `"
                    + message.getOneofDecl(field.getOneofIndex()).getName() + "`";
        }
        return field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED ? "repeated " + type : type;
    }

    private static String reference(String fullName) {
        String name = fullName.replaceFirst("^\\.(quorate\\.\\w+\\.v1\\.)?", "");
        return fullName.startsWith("." + CLIENT_PACKAGE)
                ? "[" + name + "](#" + name.replace(".", "").toLowerCase(Locale.ROOT) + ")"
                : name;
    }

    /** A comment as paragraphs. Sentences that name a level are left out, since the manual explains levels on the upgrade page alone. */
    static String prose(String comment) {
        return Arrays.stream(comment.strip().split("\n\n"))
                .map(paragraph -> Arrays.stream(
                                paragraph.strip().replaceAll("\\s+", " ").split("(?<=\\.) "))
                        .filter(sentence -> !sentence.matches(".*\\blevel \\d.*"))
                        .collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n\n"))
                .replaceAll("[*<|]", "\\\\$0");
    }

    private void heading(String name, Place place) {
        block("### " + name);
        block(place.comment());
    }

    private void row(String name, String... cells) {
        page.append("|`")
                .append(name)
                .append("`|")
                .append(String.join("|", cells).replace("\n\n", " "))
                .append("|\n");
    }

    private void block(String text) {
        page.append('\n').append(text).append('\n');
    }
}
