package dev.quorate.core.operation;

/** Whether a plain write has superseded all that a majority of the owners had acknowledged before it began. */
public enum Overwrite {
    /** The write is not plain, or too few owners could tell. */
    UNKNOWN,
    /** It has, with its only dot. */
    AT_ONCE,
    /** It has, with a second dot: an owner held a sibling that the coordinator lacked (rules.md O3). */
    REWRITTEN
}
