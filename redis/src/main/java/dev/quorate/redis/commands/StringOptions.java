package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The options of {@code SET} and {@code GETEX}. An option may be repeated, but not contradicted. */
final class StringOptions {
    private final List<Bytes> request;

    /** "nx", "xx" or empty. */
    private String condition = "";

    /** "keepttl", "persist", the name of an {@link ExpiryForm}, or empty. */
    private String expiry = "";

    private @Nullable Bytes amount;
    private boolean returnsFormer;

    private StringOptions(List<Bytes> request, int first, List<String> allowed) {
        this.request = request;
        Iterator<Bytes> options = request.listIterator(first);
        while (options.hasNext()) {
            String word = options.next().asWord();
            if (!allowed.contains(word)) {
                throw CommandError.syntax();
            }
            switch (word) {
                case "get" -> returnsFormer = true;
                case "nx", "xx" -> condition = agreeing(condition, word);
                case "keepttl", "persist" -> expiry = agreeing(expiry, word);
                default -> {
                    if (!options.hasNext()) {
                        throw CommandError.syntax();
                    }
                    expiry = agreeing(expiry, word);
                    amount = options.next();
                }
            }
        }
    }

    static StringOptions ofSet(List<Bytes> request) {
        return new StringOptions(request, 3, List.of("ex", "px", "exat", "pxat", "nx", "xx", "get", "keepttl"));
    }

    static StringOptions ofGetEx(List<Bytes> request) {
        return new StringOptions(request, 2, List.of("ex", "px", "exat", "pxat", "persist"));
    }

    boolean allowsWriting(KeyState key) {
        return !condition.equals(key.exists() ? "nx" : "xx");
    }

    boolean returnsFormer() {
        return returnsFormer;
    }

    boolean keepsExpiry() {
        return expiry.equals("keepttl");
    }

    boolean persists() {
        return expiry.equals("persist");
    }

    OptionalLong expiryMillis(KeyState key) {
        return amount == null
                ? OptionalLong.empty()
                : OptionalLong.of(
                        ExpiryForm.valueOf(expiry.toUpperCase(Locale.ROOT)).positiveToMillis(amount, key, request));
    }

    private static String agreeing(String earlier, String word) {
        if (!earlier.isEmpty() && !earlier.equals(word)) {
            throw CommandError.syntax();
        }
        return word;
    }
}
