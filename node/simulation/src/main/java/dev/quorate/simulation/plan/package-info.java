/** A run as data: the generators that make a plan from a seed, and the reduction of a failing plan. */
@NullMarked
package dev.quorate.simulation.plan;

import org.jspecify.annotations.NullMarked;
