package dev.quorate.cli.machines;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;

/**
 * A provider of machines, each of which starts one node that joins the cluster. Several controllers may call it at once, and any of them may end in the middle
 * of a call. Methods throw {@link CommandFailure} if the provider refuses, and {@link NotYet} if a later call may succeed.
 */
public interface Machines {
    Inventory list() throws IOException, InterruptedException;

    /** Starts machines until the rack has this many. Never removes one, so a repeated or late call does no harm. */
    void total(String rack, int machines) throws IOException, InterruptedException;

    /** Stops a machine of the last {@link #list}, and gives it back. */
    void release(Machine machine) throws IOException, InterruptedException;

    /** The provider is busy, or its machines have changed since they were listed. Not an error. */
    final class NotYet extends IOException {
        private static final long serialVersionUID = 1L;

        public NotYet(String why) {
            super(why);
        }
    }
}
