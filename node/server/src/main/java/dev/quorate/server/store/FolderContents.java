package dev.quorate.server.store;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What lies directly in a folder of the store.
 *
 * @param files their sizes by name
 */
public record FolderContents(SortedSet<String> folders, SortedMap<String, Long> files) {
    FolderContents() {
        this(new TreeSet<>(), new TreeMap<>());
    }

    public boolean has(String file, long bytes) {
        return files.getOrDefault(file, -1L) == bytes;
    }
}
