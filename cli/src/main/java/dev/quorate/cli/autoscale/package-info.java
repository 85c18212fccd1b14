/** Commands for autoscaling: its settings, its decision, and the controller that acts on it. */
@NullMarked
package dev.quorate.cli.autoscale;

import org.jspecify.annotations.NullMarked;
