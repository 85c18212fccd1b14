/**
 * The user's programs that kvctl runs: what they inherit, which signals they get, and how they end.
 *
 * <p>For {@code kvctl lock}, {@code LockCommand} takes the lease, and a {@code Supervisor} runs the command and passes
 * signals on to it. {@code Ending} decides when the command gets SIGTERM and SIGKILL. A {@code GuardProcess} ends the
 * command if kvctl itself is killed or paused.
 */
@NullMarked
package dev.quorate.cli.program;

import org.jspecify.annotations.NullMarked;
