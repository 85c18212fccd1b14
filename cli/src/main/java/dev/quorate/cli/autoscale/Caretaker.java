package dev.quorate.cli.autoscale;

import java.io.Closeable;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.GlobalOptions;
import java.io.IOException;
import dev.quorate.cli.machines.KubernetesApi;
import java.util.List;
import dev.quorate.cli.machines.Machines;
import java.nio.file.Path;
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
