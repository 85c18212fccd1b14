package dev.quorate.cli.autoscale;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import dev.quorate.proto.admin.v1.UpdateAutoscaleRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Changes the settings in the ring. */
@Command(
        name = "set",
        description =
                "Change the settings of autoscaling, and when a dead node is replaced. Those that are not given stay as they are.",
        sortOptions = false,
        footer = {
            "",
            "Examples:",
            "  kvctl autoscale set --min-nodes 3 --max-nodes 12 --capacity 20000",
            "  kvctl autoscale set --at-least 12 --for 4h",
            "  kvctl autoscale set --replace-after 30m"
        })
public final class AutoscaleSetCommand extends KvctlCommand {
    @Mixin
    private final SettingsOptions settings = new SettingsOptions();

    @Override
    protected ExitCode run() {
        if (settings.isEmpty()) {
            throw CommandFailure.usage("no setting is given", "write for example: kvctl autoscale set --max-nodes 12");
        }
        UpdateAutoscaleRequest request = UpdateAutoscaleRequest.newBuilder()
                .setSettings(settings.toMessage())
                .build();
        AutoscaleSettings now = AdminConnection.once(
                options(),
                admin -> admin.change(
                                stubs -> stubs.autoscale().updateAutoscale(request), "see 'kvctl autoscale status'")
                        .getSettings());
        if (options().json()) {
            printJson(SettingsText.json(now));
        } else {
            say(SettingsText.line(now));
            say("next: kvctl autoscale status");
        }
        return ExitCode.OK;
    }
}
