package dev.quorate.server.storage.runs;

/** Where the entries of a run are. The manifest stores the ordinal, so new kinds go to the end. */
public enum RunKind {
    /** In a file of its own. */
    FILE,
    /** In the B-tree of an earlier storage format. */
    TREE
}
