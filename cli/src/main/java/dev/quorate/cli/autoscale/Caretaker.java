package dev.quorate.cli.autoscale;

import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.machines.KubernetesApi;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.GlobalOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Brings a cluster into being and keeps its machines in order, between the steps of the {@link Controller}. */
public interface Caretaker extends Closeable {
    interface Opener {
        /** @param acts false to only say what would be done */
        Caretaker open(Path installation, KubernetesApi api, GlobalOptions options, boolean acts) throws IOException;
    }

    Machines machines();

    List<Endpoint> seeds();

    /**
     * @return whether the cluster is there and has its settings, so that it may be scaled
     * @throws dev.quorate.cli.terminal.CommandFailure only if another cluster has taken its place
     */
    boolean step(Journal journal) throws InterruptedException;

    /** Whether the installation has been as it is described, at any step so far. Any thread may ask. */
    boolean isReady();
}
