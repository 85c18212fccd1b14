package dev.quorate.server.storage.runs;

import java.io.IOException;
import java.util.List;

/** One durable transaction that changes the manifest, and perhaps more. */
public interface ManifestCommit {
    void commit(List<RunInfo> removed, List<RunInfo> added) throws IOException;
}
