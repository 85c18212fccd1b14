package dev.quorate.core.model;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks that stay on in production. */
public final class Check {
    private Check() {}

    /** For mistakes of the caller. */
    public static void argument(boolean holds, String message, @Nullable Object... values) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(Locale.ROOT, message, values));
        }
    }

    /** Allocates nothing while it holds, for the path of every request. */
    public static void argument(boolean holds, String message, long value) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(Locale.ROOT, message, value));
        }
    }

    /** Allocates nothing while it holds, for the path of every request. */
    public static void argument(boolean holds, String message, long first, long second) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(Locale.ROOT, message, first, second));
        }
    }

    /** For defects of this program: the process must not continue in this state. */
    public static void state(boolean holds, String message, @Nullable Object... values) {
        if (!holds) {
            throw new IllegalStateException(String.format(Locale.ROOT, message, values));
        }
    }

    /** Allocates nothing, for the path of every request. */
    public static void state(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }

    /** Allocates nothing while it holds, for the path of every request. */
    public static void state(boolean holds, String message, @Nullable Object value) {
        if (!holds) {
            throw new IllegalStateException(String.format(Locale.ROOT, message, value));
        }
    }
}
