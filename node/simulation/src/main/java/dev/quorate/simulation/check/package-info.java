/** Judges a run: witnesses inside the nodes, the history of the clients, and the rest that healed clusters must reach. */
@NullMarked
package dev.quorate.simulation.check;

import org.jspecify.annotations.NullMarked;
