/**
 * The controller of the Helm chart. {@code InstallationController} observes a {@code Site}, asks the pure {@code Plan} for actions, and has the site apply
 * them. What must outlast the process is in annotations of the claims and Secrets, and the nodes count all times.
 */
@NullMarked
package dev.quorate.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
