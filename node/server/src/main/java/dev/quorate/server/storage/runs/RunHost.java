package dev.quorate.server.storage.runs;

import java.io.IOException;

/** What the runs need from the main environment. Its {@link #commit} changes nothing but the manifest. Any thread may call. */
public interface RunHost extends ManifestCommit {
    Run open(RunInfo info) throws IOException;

    /** Whether a write failed because the disk is full. A transaction that failed so has changed nothing. */
    boolean isLackOfRoom(Exception failure);

    /** Runs could not be written. Their files still exist, so a full disk still shows. */
    default void writeFailed(Exception failure) {}
}
