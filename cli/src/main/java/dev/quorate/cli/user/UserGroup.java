package dev.quorate.cli.user;

import picocli.CommandLine.Command;

/** Commands on users. */
@Command(
        name = "user",
        description = "List, add, change and remove users, their rights and their tokens.",
        mixinStandardHelpOptions = true,
        subcommands = {
            UserLsCommand.class,
            UserAddCommand.class,
            UserSetCommand.class,
            UserTokenCommand.class,
            UserRmCommand.class,
            UserFollowCommand.class
        },
        footer = {
            "",
            "Requests without credentials are those of the user 'anonymous', if it exists.",
            "",
            "Example:",
            "  kvctl user add shop --write carts --read prices --out shop.token",
            "  kvctl get alice --bucket carts --token-file shop.token"
        })
public final class UserGroup {}
