package dev.quorate.fields;

import dev.quorate.core.coordination.index.FieldReader.FieldValue;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The paths of fields, merged where they begin alike, so that one pass over a value finds all. It recurses only as deep as the longest path. */
final class PathTree {
    /** As in RFC 6901, without leading zeros. No value is large enough for an index of ten digits. */
    private static final Pattern ARRAY_INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** The fields of one type that end at a node, by their positions in the result. */
    private record Target(FieldType type, List<Integer> positions) {
        void set(FieldValue[] found, FieldValue value) {
            for (int position : positions) {
                found[position] = value;
            }
        }
    }

    private final Map<String, PathTree> byName = new HashMap<>();
    private final Map<Integer, PathTree> byIndex = new HashMap<>();
    private final List<Target> targets = new ArrayList<>();

    /** Of the fields that end here or below. */
    private int[] positions = {};

    private PathTree() {}

    static PathTree of(List<IndexField> fields) {
        PathTree root = new PathTree();
        for (int position = 0; position < fields.size(); position++) {
            IndexField field = fields.get(position);
            PathTree node = root;
            node.cover(position);
            for (String segment : field.path().substring(1).split("/", -1)) {
                node = node.child(segment.replace("~1", "/").replace("~0", "~"));
                node.cover(position);
            }
            node.target(field.type()).positions().add(position);
        }
        return root;
    }

    private void cover(int position) {
        positions = Arrays.copyOf(positions, positions.length + 1);
        positions[positions.length - 1] = position;
    }

    private PathTree child(String name) {
        PathTree child = byName.computeIfAbsent(name, absent -> new PathTree());
        if (ARRAY_INDEX.matcher(name).matches()) {
            byIndex.put(Integer.valueOf(name), child);
        }
        return child;
    }

    private Target target(FieldType type) {
        for (Target target : targets) {
            if (target.type() == type) {
                return target;
            }
        }
        Target added = new Target(type, new ArrayList<>());
        targets.add(added);
        return added;
    }

    /** Reads from the first token of a JSON value to its last, and sets all fields that end here or below. */
    void read(JsonParser parser, FieldValue[] found) {
        // The last of two equal names counts, also if it lacks fields that the first had.
        for (int position : positions) {
            found[position] = FieldValue.MISSING;
        }
        switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser, found);
            case START_ARRAY -> readArray(parser, found);
            default -> readScalar(parser, found);
        }
    }

    private void readObject(JsonParser parser, FieldValue[] found) {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            PathTree child = byName.get(parser.currentName());
            parser.nextToken();
            readOrSkip(child, parser, found);
        }
    }

    private void readArray(JsonParser parser, FieldValue[] found) {
        PackedList[] elements = new PackedList[targets.size()];
        Arrays.setAll(elements, each -> new PackedList());
        for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
            for (int i = 0; i < elements.length; i++) {
                byte[] encoded = Scalars.encode(targets.get(i).type(), parser);
                if (encoded != null) {
                    elements[i].append(encoded);
                }
            }
            readOrSkip(byIndex.isEmpty() ? null : byIndex.get(index), parser, found);
        }
        for (int i = 0; i < elements.length; i++) {
            targets.get(i).set(found, new FieldValue(elements[i], true));
        }
    }

    private void readScalar(JsonParser parser, FieldValue[] found) {
        for (Target target : targets) {
            byte[] encoded = Scalars.encode(target.type(), parser);
            if (encoded != null) {
                target.set(found, new FieldValue(List.of(Bytes.owning(encoded)), false));
            }
        }
    }

    private static void readOrSkip(@Nullable PathTree child, JsonParser parser, FieldValue[] found) {
        if (child == null) {
            parser.skipChildren();
        } else {
            child.read(parser, found);
        }
    }
}
