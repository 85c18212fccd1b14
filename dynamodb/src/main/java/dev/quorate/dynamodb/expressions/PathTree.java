package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.MapValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.DynamoException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The paths of an update or a projection, merged where they begin alike, so that one pass over an item serves them all. Each node has a leaf, members or elements,
 * and only one of the three.
 */
final class PathTree<T> {
    /** The first path that has reached this node, for errors; null in the root. */
    private final @Nullable DocumentPath first;

    private @Nullable T leaf;
    private Map<String, PathTree<T>> members = Map.of();
    private SortedMap<Integer, PathTree<T>> elements = Collections.emptySortedMap();

    PathTree() {
        this(null);
    }

    private PathTree(@Nullable DocumentPath first) {
        this.first = first;
    }

    /** @throws DynamoException if the path overlaps an earlier one, or takes for a list what that takes for a map */
    void add(DocumentPath path, T value) {
        PathTree<T> node = this;
        for (DocumentPath.Step step : path.steps()) {
            node = node.child(step, path);
        }
        if (node.leaf != null || !node.members.isEmpty() || !node.elements.isEmpty()) {
            throw node.clash("overlap", path);
        }
        node.leaf = value;
    }

    private PathTree<T> child(DocumentPath.Step step, DocumentPath path) {
        if (leaf != null) {
            throw clash("overlap", path);
        }
        String name = step.name();
        if (!(name == null ? members : elements).isEmpty()) {
            throw clash("conflict", path);
        }
        if (name == null) {
            elements = elements.isEmpty() ? new TreeMap<>() : elements;
            return elements.computeIfAbsent(step.index(), absent -> new PathTree<>(path));
        }
        members = members.isEmpty() ? new LinkedHashMap<>() : members;
        return members.computeIfAbsent(name, absent -> new PathTree<>(path));
    }

    private DynamoException clash(String verb, DocumentPath second) {
        return validation(
                "Two document paths " + verb + " with each other; must remove or rewrite one of these paths; path one: "
                        + first + ", path two: " + second);
    }

    @Nullable
    T leaf() {
        return leaf;
    }

    Map<String, PathTree<T>> members() {
        return members;
    }

    SortedMap<Integer, PathTree<T>> elements() {
        return elements;
    }

    /** What an item has at these paths, within the maps and lists that lead there. The elements of a list move together, in their order. */
    Item select(Item item) {
        return new Item(select(item.attributes()));
    }

    private Map<String, AttributeValue> select(Map<String, AttributeValue> entries) {
        Map<String, AttributeValue> selected = new LinkedHashMap<>();
        for (String name : (members.size() <= entries.size() ? members : entries).keySet()) {
            PathTree<T> child = members.get(name);
            AttributeValue part = child == null ? null : child.select(entries.get(name));
            if (part != null) {
                selected.put(name, part);
            }
        }
        return selected;
    }

    private @Nullable AttributeValue select(@Nullable AttributeValue value) {
        if (leaf != null) {
            return value;
        }
        if (value instanceof MapValue map) {
            Map<String, AttributeValue> selected = select(map.entries());
            return selected.isEmpty() ? null : new MapValue(selected);
        }
        List<AttributeValue> selected = new ArrayList<>();
        if (value instanceof ListValue list) {
            elements.headMap(list.elements().size()).forEach((index, child) -> {
                AttributeValue part = child.select(list.elements().get(index));
                if (part != null) {
                    selected.add(part);
                }
            });
        }
        return selected.isEmpty() ? null : new ListValue(selected);
    }
}
