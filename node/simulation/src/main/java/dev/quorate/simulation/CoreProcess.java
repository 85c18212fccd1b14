package dev.quorate.simulation;

import dev.quorate.core.NodeCore;

/** A process of any simulated cluster, as clients and checkers need it. */
interface CoreProcess {
    /** The number of its machine, from 1. */
    int machine();

    /** The first one. */
    SimEventLoop loop();

    SimStorage storage();

    NodeCore core();
}
