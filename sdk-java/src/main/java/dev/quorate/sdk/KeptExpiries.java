package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Gives a put the expiry of the values that a read showed. */
final class KeptExpiries {
    private KeptExpiries() {}

    /** Without a value to take the expiry from, the options stay as they are. */
    static void keep(List<Sibling> read, WriteOptions.Builder options) {
        of(read).ifPresent(kept -> options.setKeptExpiry(kept).clearExpireAfter());
    }

    /** Empty without a value. Of several values, the one that lives longest counts. */
    static Optional<KeptExpiry> of(List<Sibling> read) {
        List<Sibling> values = read.stream().filter(Sibling::hasValue).toList();
        if (!values.stream().allMatch(Sibling::hasExpireTime)) {
            return Optional.of(KeptExpiry.getDefaultInstance());
        }
        return values.stream()
                .map(Sibling::getExpireTime)
                .max(Comparator.comparing(Versioned::instant))
                .map(latest -> KeptExpiry.newBuilder().setExpireTime(latest).build());
    }
}
