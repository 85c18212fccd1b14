package dev.quorate.core.model;

/** The nodes that count towards the quorum of an operation. */
public enum Mode {
    /** Only owners of the key. */
    STRICT,
    /** Where an owner is unreachable, also a fallback, which stores the write and delivers it to the owner later. */
    SLOPPY
}
