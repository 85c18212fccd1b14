package dev.quorate.simulation;

/** Plausible mistakes in the rules of docs/internals/clocks.md. */
public enum ClockMistake {
    Z1_EACH_NODE_GOES_BY_ITS_OWN_CLOCK,
    Z1_ONE_CLOCK_MOVES_THE_TIME,
    Z2_A_STARTING_NODE_TRUSTS_ITS_CLOCK,
    Z4_THE_HYBRID_CLOCK_STAYS_AHEAD,
    Z5_CURSORS_STAY_VALID,
    Z5_AN_EXPIRY_IS_LOGGED_ONLY_ONCE
}
