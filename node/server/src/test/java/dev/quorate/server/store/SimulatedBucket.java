package dev.quorate.server.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A folder that behaves like a bucket with an archive class or with versions, once a test asks for that. */
final class SimulatedBucket implements ObjectStore {
    /** Runs before a request, and may fail it. */
    interface Hook {
        void before(String key) throws IOException;
    }

    /** The keys in an archive class, until they are written again. */
    final Set<String> archived = ConcurrentHashMap.newKeySet();

    volatile boolean thawed;
    volatile boolean listsDeletedFolders;
    volatile Hook onDelete = key -> {};
    volatile Hook onOpen = key -> {};
    volatile Consumer<RetryGate> onRetrying = gate -> {};

    private final FolderStore files;

    SimulatedBucket(Path root) {
        files = new FolderStore(root);
    }

    @Override
    public ObjectStore retrying(RetryGate gate) {
        onRetrying.accept(gate);
        return this;
    }

    @Override
    public FolderContents list(String folder) throws StoreException {
        FolderContents contents = files.list(folder);
        contents.files().keySet().stream()
                .filter(name -> archived.contains(folder + "/" + name))
                .forEach(contents.archived()::add);
        return contents;
    }

    @Override
    public boolean hasFileBelow(String folder, Predicate<String> name) throws StoreException {
        return files.hasFileBelow(folder, name);
    }

    @Override
    public void put(String key, byte[] content) throws StoreException {
        files.put(key, content);
        archived.remove(key);
    }

    @Override
    public void put(String key, Path file, SendGate gate) throws IOException {
        files.put(key, file, gate);
        archived.remove(key);
    }

    @Override
    public InputStream open(String key, long offset) throws StoreException {
        run(onOpen, key);
        if (archived.contains(key) && !thawed) {
            throw StoreException.archived(key);
        }
        return files.open(key, offset);
    }

    @Override
    public boolean isThawed(String key) {
        return thawed;
    }

    @Override
    public void delete(String key) throws StoreException {
        run(onDelete, key);
        files.delete(key);
    }

    private static void run(Hook hook, String key) throws StoreException {
        try {
            hook.before(key);
        } catch (IOException failure) {
            throw StoreException.of(failure);
        }
    }

    @Override
    public void deleteFolder(String folder) throws StoreException {
        if (!listsDeletedFolders) {
            files.deleteFolder(folder);
        }
    }

    @Override
    public void removePieces(String folder) throws StoreException {
        if (!listsDeletedFolders) {
            files.removePieces(folder);
        }
    }

    @Override
    public void close() {}
}
