package dev.quorate.sdk;

import com.google.protobuf.Timestamp;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.Comparator;
import java.util.List;

/** Gives a put the expiry of the values that a read showed. */
final class KeptExpiries {
    private KeptExpiries() {}

    /** Without a value to take the expiry from, the options stay as they are. Of several values, the one that lives longest counts. */
    static void keep(List<Sibling> read, WriteOptions.Builder options) {
        List<Sibling> values = read.stream().filter(Sibling::hasValue).toList();
        if (values.isEmpty()) {
            return;
        }
        if (!values.stream().allMatch(Sibling::hasExpireTime)) {
            options.setKeptExpiry(KeptExpiry.getDefaultInstance()).clearExpireAfter();
            return;
        }
        Timestamp latest = values.stream()
                .map(Sibling::getExpireTime)
                .max(Comparator.comparing(Versioned::instant))
                .orElseThrow();
        options.setKeptExpiry(KeptExpiry.newBuilder().setExpireTime(latest)).clearExpireAfter();
    }
}
