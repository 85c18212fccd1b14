package dev.quorate.cli.kubernetes;

import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.Member;
import java.io.IOException;

/** Kubernetes and the nodes, as far as they belong to one installation. Methods fail as those of {@link dev.quorate.cli.machines.Machines} do. */
interface Site {
    Resources resources() throws IOException, InterruptedException;

    Answers answers(Resources resources) throws IOException, InterruptedException;

    /** Whether the members let the disk of that one go. A failed call counts as a refusal. */
    CheckDiskRemovalResponse checkDisk(Answers answers, Member member) throws IOException;

    void change(InstallationAction.OfKubernetes action) throws IOException, InterruptedException;

    void call(InstallationAction.OfCluster action) throws IOException;
}
