package dev.quorate.cli.kubernetes;

import dev.quorate.cli.autoscale.ManagedInstallation;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.KubernetesApi;
import dev.quorate.cli.machines.KubernetesMachines;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.reconcile.Controller;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.Member;
import java.io.IOException;
import java.io.InputStream;
import java.security.Security;
import java.time.Instant;
import java.util.List;
import java.util.function.ToIntBiFunction;

/** Connects {@link InstallationController} with the API server, the nodes and the autoscaler. */
public final class ChartInstallation implements ManagedInstallation {
    /** Runs a command of kvctl in this process, and throws {@link CommandFailure} unless it succeeds. */
    interface Commands {
        void run(List<String> arguments);
    }

    private final NodeCalls nodes;
    private final InstallationController controller;
    private final Machines machines;

    private ChartInstallation(Installation installation, KubernetesApi api, NodeCalls nodes) {
        ApiPaths paths = new ApiPaths(api.namespace());
        Site site = new RealSite(
                new ResourceReader(api::get, paths, installation), new ResourceWriter(api, paths, installation), nodes);
        List<String> sets = installation.racks().stream()
                .map(rack -> rack.name() + "=" + rack.statefulSet())
                .toList();
        this.nodes = nodes;
        this.controller = new InstallationController(installation, site, Instant::now);
        this.machines = new PatientMachines(new KubernetesMachines(api, sets), controller);
    }

    /** @param kvctl runs a command, and returns its exit code */
    public static ManagedInstallation.Opener opener(ToIntBiFunction<Terminal, String[]> kvctl) {
        return (file, api, options) -> {
            // A pod that restarts keeps its name, and gets another address.
            Security.setProperty("networkaddress.cache.ttl", "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
            Installation installation = Installation.read(file);
            Commands commands = arguments -> run(kvctl, options.terminal(), arguments);
            return new ChartInstallation(
                    installation, api, new NodeCalls(installation, api.namespace(), options.timeout(), commands));
        };
    }

    /** All that the command says goes to standard error at once, such as the progress and the warnings of a restore. */
    private static void run(ToIntBiFunction<Terminal, String[]> kvctl, Terminal own, List<String> arguments) {
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(), own.err(), own.err(), own.environment(), own.workingDirectory(), false);
        int exitCode = kvctl.applyAsInt(terminal, arguments.toArray(String[]::new));
        if (exitCode != 0) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the command exited with " + exitCode + " for the reason above, and is repeated",
                    null);
        }
    }

    @Override
    public Machines machines() {
        return machines;
    }

    @Override
    public List<Endpoint> seeds() {
        return nodes.seeds();
    }

    @Override
    public Controller<?> controller() {
        return controller;
    }

    @Override
    public boolean hasCluster() {
        return controller.hasCluster();
    }

    @Override
    public boolean isConfigured() {
        return controller.isConfigured();
    }

    @Override
    public boolean isReady() {
        return controller.isReady();
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }

    private record RealSite(ResourceReader reader, ResourceWriter writer, NodeCalls nodes) implements Site {
        @Override
        public Resources resources() throws IOException, InterruptedException {
            return reader.read();
        }

        @Override
        public Answers answers(Resources resources) throws IOException, InterruptedException {
            return nodes.ask(resources);
        }

        @Override
        public CheckDiskRemovalResponse checkDisk(Answers answers, Member member) {
            return nodes.checkDisk(answers, member);
        }

        @Override
        public void change(InstallationAction.OfKubernetes action) throws IOException, InterruptedException {
            writer.perform(action);
        }

        @Override
        public void call(InstallationAction.OfCluster action) {
            nodes.perform(action);
        }
    }

    /** The autoscaler's pods, whose orders pass {@link InstallationController#prepareOrder}. */
    private record PatientMachines(Machines pods, InstallationController controller) implements Machines {
        @Override
        public Inventory list() throws IOException, InterruptedException {
            Inventory listed = pods.list();
            return new Inventory(listed.machines(), listed.racks(), listed.series(), controller.unschedulablePods());
        }

        @Override
        public void total(String rack, int machines) throws IOException, InterruptedException {
            controller.prepareOrder(rack, machines);
            pods.total(rack, machines);
        }

        @Override
        public void release(Machine machine) throws IOException, InterruptedException {
            pods.release(machine);
        }
    }
}
