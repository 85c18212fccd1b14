package dev.quorate.sdk;

import org.jspecify.annotations.Nullable;

/**
 * What one action of a committed {@link Transaction} found and left.
 *
 * @param existed whether the key had a value before
 * @param version of its value afterwards; 0 if it has none
 * @param number after an increment; null for other actions
 */
public record ActionResult(
        boolean existed, long version, @Nullable Long number) {}
