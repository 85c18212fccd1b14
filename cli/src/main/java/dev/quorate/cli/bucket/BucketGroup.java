package dev.quorate.cli.bucket;

import picocli.CommandLine.Command;

/** Commands on buckets. */
@Command(
        name = "bucket",
        description = "List, create, change, copy, empty and drop buckets, without a restart.",
        mixinStandardHelpOptions = true,
        subcommands = {
            BucketLsCommand.class,
            BucketCreateCommand.class,
            BucketSetCommand.class,
            BucketCopyCommand.class,
            BucketDictionaryCommand.class,
            BucketEmptyCommand.class,
            BucketDropCommand.class
        },
        footer = {"", "Example:", "  kvctl bucket create sessions --ttl 30m", "  kvctl put s1 alice --bucket sessions"})
public final class BucketGroup {}
