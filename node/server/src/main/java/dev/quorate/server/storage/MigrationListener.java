package dev.quorate.server.storage;

import java.io.IOException;

/** Learns that a start migrates its data directory, which takes as long as the size of the data demands. */
public interface MigrationListener {
    /** On the starting thread, before any file has changed. */
    void begins() throws IOException;
}
