package dev.quorate.server.storage.snapshot;

import dev.quorate.core.model.NodeId;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * What the files of a part are named for. The constructor's messages are for operators.
 *
 * @param id differs for each attempt, so that no name stands for two contents (rules.md B9)
 */
public record PartName(String snapshot, NodeId node, String id) {
    public static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
    public static final String ID = "[0-9a-f]{16}";
    private static final Pattern LIST = Pattern.compile(NAME + "\\.n[0-9]+\\." + ID + "\\.json");

    public PartName {
        requireValid(snapshot);
        if (!id.matches(ID)) {
            throw new IllegalArgumentException("the id of a snapshot must be 16 hexadecimal digits in lower case");
        }
    }

    /** The name becomes that of a folder, so it has no slash and does not begin with a dot. */
    public static String requireValid(String snapshot) {
        if (!isValid(snapshot)) {
            throw new IllegalArgumentException(
                    "the name of a snapshot must be a letter or digit, and up to 63 of A-Z a-z 0-9 . _ -");
        }
        return snapshot;
    }

    static boolean isValid(String snapshot) {
        return snapshot.matches(NAME);
    }

    public static boolean isList(Path file) {
        return LIST.matcher(String.valueOf(file.getFileName())).matches();
    }

    public String list() {
        return snapshot + "." + node + "." + id + ".json";
    }

    public String tables() {
        return snapshot + "." + node + "." + id + ".mdb";
    }
}
