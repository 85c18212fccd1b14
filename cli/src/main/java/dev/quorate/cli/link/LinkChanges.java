package dev.quorate.cli.link;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.AddLinkRequest;
import dev.quorate.proto.admin.v1.AddLinkResponse;
import dev.quorate.proto.admin.v1.RemoveLinkRequest;
import dev.quorate.proto.admin.v1.RemoveLinkResponse;
import java.util.List;

/** Adds and removes the links of one cluster. */
public final class LinkChanges {
    private LinkChanges() {}

    public static AddLinkResponse add(AdminConnection admin, String name, List<String> addresses, boolean merge) {
        return add(admin, name, addresses, merge, "");
    }

    /** @param authority certificates in PEM; empty keeps those that the link has */
    static AddLinkResponse add(
            AdminConnection admin, String name, List<String> addresses, boolean merge, String authority) {
        AddLinkRequest request = AddLinkRequest.newBuilder()
                .setName(name)
                .addAllAddresses(addresses)
                .setMerge(merge)
                .setAuthority(authority)
                .build();
        return change(admin, stubs -> stubs.links().addLink(request));
    }

    public static RemoveLinkResponse remove(AdminConnection admin, String name) {
        RemoveLinkRequest request = RemoveLinkRequest.newBuilder().setName(name).build();
        return change(admin, stubs -> stubs.links().removeLink(request));
    }

    private static <T> T change(AdminConnection admin, ClusterConnection.Call<T> call) {
        try {
            return admin.change(call);
        } catch (CommandFailure failure) {
            if (failure.exitCode() != ExitCode.DEADLINE) {
                throw failure;
            }
            throw new CommandFailure(
                    ExitCode.DEADLINE,
                    failure.text(),
                    "the change may or may not have been made: see 'kvctl link status'; allow more time with --timeout",
                    failure);
        }
    }
}
