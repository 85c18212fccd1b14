package dev.quorate.server.grpc.admin;

import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.proto.admin.v1.Index.Field;
import java.util.List;

/** Indexes in the administration API. Decoders throw as those of {@link BucketCodec} do. */
final class IndexMessages {
    private IndexMessages() {}

    /** Ignores the id and the progress, which the message has if it was listed by some cluster. */
    static Index definition(dev.quorate.proto.admin.v1.Index message) {
        return new Index(message.getName(), fields(message.getPartitionList()), fields(message.getSortList()));
    }

    /** @param builds as their builder has reported them; for any other index, the ring's progress counts */
    static dev.quorate.proto.admin.v1.Index message(Index index, List<BuildProgress> builds) {
        BuildProgress build = builds.stream()
                .filter(reported -> !index.isReady() && reported.indexId() == index.id())
                .findAny()
                .orElseGet(() -> BuildProgress.of(index, ""));
        return dev.quorate.proto.admin.v1.Index.newBuilder()
                .setName(index.name())
                .addAllPartition(messages(index.partition()))
                .addAllSort(messages(index.sort()))
                .setReady(index.isReady())
                .setBuiltPercent(build.percent())
                .setBuildObstacle(build.obstacle())
                .setSkippedKeys(build.skippedKeys())
                .setId(index.id())
                .build();
    }

    private static List<IndexField> fields(List<Field> messages) {
        return messages.stream()
                .map(field -> new IndexField(field.getPath(), type(field)))
                .toList();
    }

    private static FieldType type(Field field) {
        return switch (field.getType()) {
            case FIELD_TYPE_UNSPECIFIED, FIELD_TYPE_TEXT -> FieldType.TEXT;
            case FIELD_TYPE_NUMBER -> FieldType.NUMBER;
            case FIELD_TYPE_BYTES -> FieldType.BYTES;
            case UNRECOGNIZED -> throw BucketCodec.unknown("the type of the field " + field.getPath());
        };
    }

    private static List<Field> messages(List<IndexField> fields) {
        return fields.stream()
                .map(field -> Field.newBuilder()
                        .setPath(field.path())
                        .setType(dev.quorate.proto.admin.v1.FieldType.valueOf("FIELD_TYPE_" + field.type()))
                        .build())
                .toList();
    }
}
