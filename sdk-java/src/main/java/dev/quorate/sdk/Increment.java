package dev.quorate.sdk;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The result of an increment, with the expiry of its key.
 *
 * @param expiresAt null if the number does not expire
 * @param expiresIn the life that the number had left by the node's clock, which suits a {@code Retry-After} header. It is never negative, and null if the
 *     number does not expire
 */
public record Increment(
        long value, @Nullable Instant expiresAt, @Nullable Duration expiresIn) {}
