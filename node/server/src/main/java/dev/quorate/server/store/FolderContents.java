package dev.quorate.server.store;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What lies directly in a folder of the store.
 *
 * @param files their sizes by name
 * @param archived those of the files in a storage class that must be thawed before a read. A thawed file keeps its class
 */
public record FolderContents(SortedSet<String> folders, SortedMap<String, Long> files, SortedSet<String> archived) {
    FolderContents() {
        this(new TreeSet<>(), new TreeMap<>(), new TreeSet<>());
    }

    /** Whether a new snapshot can share that file. */
    boolean hasReadable(String file, long bytes) {
        return files.getOrDefault(file, -1L) == bytes && !archived.contains(file);
    }

    /** Adds the files of a folder below this one, by their relative paths. */
    void include(String folder, FolderContents below) {
        below.files.forEach((file, bytes) -> files.put(folder + "/" + file, bytes));
        below.archived.forEach(file -> archived.add(folder + "/" + file));
    }
}
