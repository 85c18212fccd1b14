package dev.quorate.files;

/** The limits of the files that a node's configuration names. A node and {@code kvctl} both read them, and must accept the same files. */
public final class SettingFiles {
    /** The default of {@code zstd --train}. Larger ones do not fit in the processor's cache, and each node that joins receives them. */
    public static final int MAX_DICTIONARY_BYTES = 112 << 10;

    public static final FileLimit DICTIONARY =
            new FileLimit("a dictionary", MAX_DICTIONARY_BYTES, "create one with 'kvnode config dictionary'");

    public static final FileLimit SECRET =
            new FileLimit("a file with a secret", 1 << 20, "name a file that holds only the secret");

    private SettingFiles() {}
}
