package dev.quorate.sdk;

import dev.quorate.sdk.transport.ClientTime;
import java.util.concurrent.TimeUnit;

/**
 * A moment on two clocks, by which a lease measures its time. The monotonic clock stands still while the machine is suspended, and the wall clock can be set
 * back, so the one that has advanced more counts.
 */
record LeaseMoment(long nanos, long wallMillis) {
    static LeaseMoment now(ClientTime time) {
        return new LeaseMoment(time.nanos(), time.wallMillis());
    }

    long nanosSince(LeaseMoment earlier) {
        return Math.max(nanos - earlier.nanos, TimeUnit.MILLISECONDS.toNanos(wallMillis - earlier.wallMillis));
    }
}
