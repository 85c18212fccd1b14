package dev.quorate.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code kvctl --help}, divided by task. A command that is in no section is missing from the help, which a test prevents. */
final class HelpSections implements IHelpSectionRenderer {
    /** Commands for one kind of task, the most used first. */
    record Section(String heading, List<String> commands) {}

    static final List<Section> SECTIONS = List.of(
            new Section("Run a cluster on this machine", List.of("dev")),
            new Section(
                    "Read and write keys", List.of("get", "put", "del", "mget", "mput", "incr", "set", "txn", "lock")),
            new Section(
                    "List, follow and load many keys", List.of("query", "index", "scan", "watch", "import", "export")),
            new Section(
                    "Set up buckets and access for applications",
                    List.of("bucket", "user", "cert", "redis", "dynamodb")),
            new Section("Build and resize a cluster", List.of("cluster", "autoscale", "link")),
            new Section("Save and restore data", List.of("backup", "snapshot")),
            new Section("Watch and repair", List.of("top", "ping", "node", "key", "hints", "repair", "rescue")),
            new Section("Measure and simulate", List.of("bench", "sim")),
            new Section("Other commands", List.of("completion", "version")));

    private static final int INDENT = 2;
    private static final int NAME_WIDTH = 14;

    private HelpSections() {}

    /** Puts the sections in place of picocli's list, and before the options. */
    static void install(CommandLine root) {
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        List<String> order = new ArrayList<>(usage.sectionKeys());
        order.removeAll(List.of(SECTION_KEY_COMMAND_LIST_HEADING, SECTION_KEY_COMMAND_LIST));
        order.add(order.indexOf(SECTION_KEY_OPTION_LIST_HEADING), SECTION_KEY_COMMAND_LIST);
        usage.sectionKeys(order).sectionMap().put(SECTION_KEY_COMMAND_LIST, new HelpSections());
    }

    @Override
    public String render(Help help) {
        Map<String, CommandLine> commands = help.commandSpec().subcommands();
        int width = help.commandSpec().usageMessage().width();
        StringBuilder text = new StringBuilder();
        for (Section section : SECTIONS) {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_WIDTH, INDENT, Column.Overflow.SPAN),
                    new Column(width - NAME_WIDTH, 0, Column.Overflow.WRAP));
            table.indentWrappedLines = 0;
            for (String name : section.commands()) {
                // The tools are missing if their modules are not on the class path.
                CommandLine command = commands.get(name);
                if (command != null) {
                    table.addRowValues(
                            help.colorScheme().commandText(name),
                            help.ansi()
                                    .text(command.getCommandSpec()
                                            .usageMessage()
                                            .description()[0]));
                }
            }
            if (table.rowCount() > 0) {
                text.append(help.createHeading("%n" + section.heading() + ":%n"))
                        .append(table);
            }
        }
        return text.toString();
    }
}
