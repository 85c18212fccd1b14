/**
 * The controller of the Helm chart. {@code Upkeep} reads a {@code Site}, asks the pure {@code Agenda} for tasks, and has the site perform them. What must
 * outlast the process is in annotations of the claims and Secrets.
 */
@NullMarked
package dev.quorate.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
