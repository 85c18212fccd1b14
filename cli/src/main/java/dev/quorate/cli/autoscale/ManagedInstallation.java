package dev.quorate.cli.autoscale;

import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.machines.KubernetesApi;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.reconcile.Controller;
import dev.quorate.cli.terminal.GlobalOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** An installation with a controller of its own, which brings the cluster into being and keeps its machines in order. It runs in turns with the autoscaler. */
public interface ManagedInstallation extends Closeable {
    interface Opener {
        ManagedInstallation open(Path installation, KubernetesApi api, GlobalOptions options) throws IOException;
    }

    Controller<?> controller();

    Machines machines();

    List<Endpoint> seeds();

    /** Whether the last observation has succeeded, and has found the cluster. */
    boolean hasCluster();

    /** Whether this process has given the cluster its settings for autoscaling. */
    boolean isConfigured();

    /** Whether the installation has been as it is described, in any round so far. Any thread may ask. */
    boolean isReady();
}
