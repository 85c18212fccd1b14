package dev.quorate.cli.program;

import java.util.List;

/** Stands in for kvctl behind its launcher: it runs its arguments as {@code kvctl lock} would, without a lease. */
public final class InvokingMain {
    private InvokingMain() {}

    public static void main(String[] command) throws InterruptedException {
        System.exit(Invocation.start(Invocation.of(List.of(command))).waitFor());
    }
}
