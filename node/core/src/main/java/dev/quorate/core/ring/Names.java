package dev.quorate.core.ring;

import java.util.regex.Pattern;

/** The rule for the names of buckets, indexes and links. */
final class Names {
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private Names() {}

    static boolean isValid(String name) {
        return VALID.matcher(name).matches();
    }
}
