package dev.quorate.integration.sdk;

import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;

/** Compares the expiry of a write at a {@link Relay} with what the last read has shown. Guarded by the relay. */
final class RelayExpiries {
    private Timestamp latestRead = Timestamp.getDefaultInstance();

    void read(GetResponse answer) {
        latestRead = answer.getSiblingsList().stream()
                .map(Sibling::getExpireTime)
                .max(Timestamps.comparator())
                .orElse(Timestamp.getDefaultInstance());
    }

    /** Adds {@code kept} and {@code expireAfter}, in seconds. */
    void describe(WriteOptions write, JsonObject seen) {
        seen.addProperty("kept", kept(write));
        seen.addProperty("expireAfter", write.getExpireAfter().getSeconds());
    }

    private String kept(WriteOptions write) {
        if (!write.hasKeptExpiry()) {
            return "nothing";
        }
        if (!write.getKeptExpiry().hasExpireTime()) {
            return "forever";
        }
        Timestamp kept = write.getKeptExpiry().getExpireTime();
        return kept.equals(latestRead) ? "latest" : Timestamps.toString(kept);
    }
}
