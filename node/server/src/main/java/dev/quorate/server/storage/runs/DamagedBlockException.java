package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;

/** A run cannot say what it holds for a hash. Older runs must not answer in its place (rules.md R7). */
public final class DamagedBlockException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient RunFile run;
    private final transient KeyHash hash;

    DamagedBlockException(RunFile run, KeyHash hash) {
        super("the block for hash " + hash + " in " + run.file() + " is damaged");
        this.run = run;
        this.hash = hash;
    }

    public RunFile run() {
        return run;
    }

    /** The hash that a get asked for, or the first one that a cursor could not read. */
    public KeyHash hash() {
        return hash;
    }
}
