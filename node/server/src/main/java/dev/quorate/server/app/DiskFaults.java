package dev.quorate.server.app;

import dev.quorate.server.log.FaultyLogFiles;
import dev.quorate.server.log.LogFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/** Gives the nodes of {@code kvctl dev} a disk that can be made slow. All other nodes write their log to the real files, with nothing in between. */
final class DiskFaults {
    /** Names the control file. It is no setting, so that no configuration file can turn it on. */
    private static final String VARIABLE = "KVNODE_DISK_FAULT_FILE";

    private DiskFaults() {}

    static UnaryOperator<LogFiles> of(Map<String, String> environment) {
        String control = environment.getOrDefault(VARIABLE, "");
        if (control.isEmpty()) {
            return UnaryOperator.identity();
        }
        LoggerFactory.getLogger(DiskFaults.class)
                .info("this node is for development: the file {} can delay the syncs of its commit log", control);
        return disk -> new FaultyLogFiles(disk, Path.of(control));
    }
}
