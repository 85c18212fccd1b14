package dev.quorate.core.operation;

/** Whether a conditional or plain write met another value: on one owner, or on all that a report counts. */
public enum Contest {
    /** The owners were not asked, or too few owners could tell. */
    UNKNOWN,
    /** It met none. In a report: on more than half of the owners, which no concurrent write can achieve as well (rules.md W2). */
    ALONE,
    /** An owner holds another value, or the mark of a repetition that a set was sent without (rules.md N9). */
    CONTESTED
}
