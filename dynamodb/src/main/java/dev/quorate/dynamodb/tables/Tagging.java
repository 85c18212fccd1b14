package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A request of {@code TagResource} or {@code UntagResource}. */
public record Tagging(String tableName, SortedMap<String, String> added, List<String> removed) implements TableChange {
    private static final int MAX_TAGS = 50;
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;

    public static Tagging readTag(Parameters request) {
        String name = Names.tableOfResource(request);
        SortedMap<String, String> tags = tags(request.required("Tags").list());
        if (tags.isEmpty()) {
            // The spelling is DynamoDB's.
            throw validation("Atleast one Tag needs to be provided as Input.");
        }
        return new Tagging(name, tags, List.of());
    }

    public static Tagging readUntag(Parameters request) {
        String name = Names.tableOfResource(request);
        List<String> keys = request.required("TagKeys").list().stream()
                .map(key -> key.string(1, MAX_KEY_LENGTH))
                .toList();
        if (keys.isEmpty()) {
            throw validation("Atleast one Tag Key needs to be provided as Input.");
        }
        return new Tagging(name, Collections.emptySortedMap(), keys);
    }

    /** Of two tags with one key, the later counts. */
    static SortedMap<String, String> tags(List<Parameter> elements) {
        SortedMap<String, String> tags = new TreeMap<>();
        for (Parameter element : elements) {
            Map.Entry<String, String> tag = element.structure(members -> Map.entry(
                    members.required("Key").string(1, MAX_KEY_LENGTH),
                    members.required("Value").string(0, MAX_VALUE_LENGTH)));
            tags.put(tag.getKey(), tag.getValue());
        }
        return Collections.unmodifiableSortedMap(tags);
    }

    static SortedMap<String, String> checkCount(SortedMap<String, String> tags) {
        if (tags.size() > MAX_TAGS) {
            throw invalidParameter("Too many tags: tag limit is " + MAX_TAGS);
        }
        return tags;
    }

    @Override
    public TableDefinition applyTo(TableDefinition table) {
        if (table.status() != TableDefinition.Status.CREATING) {
            table.checkActive();
        }
        SortedMap<String, String> tags = new TreeMap<>(table.tags());
        removed.forEach(tags::remove);
        tags.putAll(added);
        return table.withTags(checkCount(tags));
    }
}
