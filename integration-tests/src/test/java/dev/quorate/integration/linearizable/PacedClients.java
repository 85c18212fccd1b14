package dev.quorate.integration.linearizable;

import java.io.IOException;
import java.util.List;

/** The load under which {@link LinearizabilityIT} causes its faults. */
interface PacedClients {
    /** Calls a second. */
    void pace(int rate) throws IOException;

    /** The calls that were answered so far. */
    long answered(List<String> endpoints) throws IOException;

    default void phase(String next) {}

    default void awaitTheEndOfOutages() {}
}
