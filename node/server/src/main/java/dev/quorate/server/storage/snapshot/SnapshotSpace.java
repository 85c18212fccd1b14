package dev.quorate.server.storage.snapshot;

import dev.quorate.server.storage.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The disk space of a node's parts. A run costs nothing while the node uses it too.
 *
 * @param ownBytes what removing all parts would free
 */
public record SnapshotSpace(List<PartSize> parts, long ownBytes) {
    /** @param ownBytes what removing this part alone would free */
    public record PartSize(PartFolder folder, long bytes, long ownBytes) {}

    /** @param live the folder with the files that the node uses */
    static SnapshotSpace of(List<PartFolder> folders, @Nullable Path live) throws IOException {
        List<Map<Object, Long>> files = new ArrayList<>();
        Map<Object, Integer> users = new HashMap<>();
        Map<Object, Long> all = new HashMap<>();
        for (PartFolder folder : folders) {
            Map<Object, Long> sizes = FileTree.sizes(folder.path());
            files.add(sizes);
            all.putAll(sizes);
            sizes.keySet().forEach(file -> users.merge(file, 1, Integer::sum));
        }
        Set<Object> inUse = live == null || folders.isEmpty()
                ? Set.of()
                : FileTree.sizes(live).keySet();
        all.keySet().removeAll(inUse);
        List<PartSize> parts = new ArrayList<>();
        for (int i = 0; i < folders.size(); i++) {
            Map<Object, Long> sizes = files.get(i);
            long bytes = FileTree.sum(sizes);
            sizes.keySet().removeIf(file -> inUse.contains(file) || users.getOrDefault(file, 0) > 1);
            parts.add(new PartSize(folders.get(i), bytes, FileTree.sum(sizes)));
        }
        return new SnapshotSpace(parts, FileTree.sum(all));
    }
}
