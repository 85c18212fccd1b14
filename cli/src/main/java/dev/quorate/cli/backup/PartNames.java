package dev.quorate.cli.backup;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.Part;
import java.util.List;
import java.util.Locale;

/** The names of a backup's parts, as backup.proto describes them. Each range of hashes, and each bucket's changes, is a series that counts from 0. */
final class PartNames {
    private static final String CHANGES = "changes-";

    private PartNames() {}

    static String seriesOf(HashRange range) {
        return "part-" + Integer.toHexString(range.number()) + "-";
    }

    static String seriesOfChanges(Bucket bucket) {
        return CHANGES + Integer.toUnsignedString(bucket.getId()) + "-";
    }

    static String next(String series, List<Part> written) {
        long index = written.stream()
                .filter(part -> part.getName().startsWith(series))
                .count();
        return String.format(Locale.ROOT, "%s%04d.zst", series, index);
    }

    static boolean holdsChanges(Part part) {
        return part.getName().startsWith(CHANGES);
    }

    static boolean isValid(String name) {
        return name.matches("(part-[0-9a-f]|changes-[0-9]{1,10})-[0-9]{4,9}\\.zst");
    }
}
