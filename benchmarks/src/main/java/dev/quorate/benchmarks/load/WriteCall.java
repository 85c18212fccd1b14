package dev.quorate.benchmarks.load;

import dev.quorate.cli.terminal.TypeName;

/** The call by which a load writes, named as on the command line. */
public enum WriteCall {
    put,
    increment,
    /** Adds the value to a set. */
    add;

    /** The usual one in a bucket of this type. */
    public static WriteCall of(TypeName type) {
        return switch (type) {
            case siblings, latest, linearizable -> put;
            case counter -> increment;
            case set -> add;
        };
    }
}
