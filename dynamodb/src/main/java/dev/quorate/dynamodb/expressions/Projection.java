package dev.quorate.dynamodb.expressions;

import dev.quorate.dynamodb.items.Item;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** The parts of an item that a read asks for. Immutable. */
public final class Projection {
    private final PathTree<DocumentPath> paths;

    private Projection(PathTree<DocumentPath> paths) {
        this.paths = paths;
    }

    static Projection of(List<DocumentPath> paths) {
        PathTree<DocumentPath> tree = new PathTree<>();
        paths.forEach(path -> tree.add(path, path));
        return new Projection(tree);
    }

    /** The result has key attributes only if they were asked for, and may be empty. */
    public Item of(Item item) {
        return paths.select(item);
    }

    /** The names of the top-level attributes that it reads, in their order. */
    public Set<String> attributes() {
        return Collections.unmodifiableSet(paths.members().keySet());
    }
}
