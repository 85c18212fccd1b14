package dev.quorate.cli.kubernetes;

import java.io.IOException;

/** Kubernetes and the nodes, as far as they belong to one installation. Methods fail as those of {@link dev.quorate.cli.machines.Machines} do. */
interface Site {
    Resources resources() throws IOException, InterruptedException;

    Answers answers(Resources resources) throws IOException, InterruptedException;

    void change(Task.OfKubernetes task) throws IOException, InterruptedException;

    void call(Task.OfCluster task) throws IOException;
}
