package dev.quorate.cli.index;

import dev.quorate.cli.key.IndexQueryCommand;
import picocli.CommandLine.Command;

/** Commands on secondary indexes. */
@Command(
        name = "index",
        description = "Find keys by fields of their JSON values; create, rebuild and drop the indexes for that.",
        mixinStandardHelpOptions = true,
        subcommands = {
            IndexCreateCommand.class,
            IndexLsCommand.class,
            IndexQueryCommand.class,
            IndexRebuildCommand.class,
            IndexDropCommand.class
        },
        footer = {
            "",
            "Example:",
            "  kvctl index create by-city -b users --partition city --sort age:number",
            "  kvctl index query by-city Oslo --start 30 --end 40 -b users"
        })
public final class IndexGroup {}
