package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.compare.EtcdCluster;
import dev.quorate.benchmarks.compare.OtherStore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base of the commands that also compare with etcd. */
abstract class RivalsCommand extends OtherBuildCommand {
    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "Also start three nodes of this etcd, on loopback.")
    private @Nullable String etcdProgram;

    /** Null without {@code --etcd}. */
    final @Nullable EtcdCluster prepareEtcd() throws InterruptedException {
        return etcdProgram == null
                ? null
                : new EtcdCluster(folder("-etcd"), OtherStore.program(terminal(), etcdProgram));
    }
}
