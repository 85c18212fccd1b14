/**
 * The loop that the autoscaler and the Helm chart's controller share. A {@code Controller} observes its part of the world, and plans actions as a pure
 * function of that observation. The {@code Reconciler} applies them, and observes a second time before any that cannot be undone.
 */
@NullMarked
package dev.quorate.cli.reconcile;

import org.jspecify.annotations.NullMarked;
