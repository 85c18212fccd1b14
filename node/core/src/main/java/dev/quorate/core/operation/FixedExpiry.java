package dev.quorate.core.operation;

import dev.quorate.core.version.ExpiryTimes;

/**
 * A time at which a client wants its value to expire, where a TTL would count from the write.
 *
 * @param unixMillis {@link ExpiryTimes#NEVER} for a value that does not expire
 * @param kept whether it is the expiry that a read showed. A touch after that read then still counts; otherwise the time may shorten a life
 */
public record FixedExpiry(long unixMillis, boolean kept) {
    /** The name of the request's field, for errors. */
    public String field() {
        return kept ? "kept_expiry" : "expire_time";
    }
}
