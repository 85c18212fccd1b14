package dev.quorate.cli.autoscale;

import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.Terminal;
import java.time.Duration;
import java.util.List;

/** The machines of a cluster that lives in a folder. Unlike other machines, they also know where their nodes listen. */
public interface FolderMachines extends Machines {
    /** False once the cluster is deleted. */
    boolean exists();

    List<Endpoint> endpoints();

    /** Finds the machines of a folder, and fails if it holds no cluster. */
    interface Opener {
        FolderMachines open(ClusterFolder folder, Terminal terminal, Duration timeout);
    }
}
