package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.version.Sibling;
import java.util.List;

/**
 * The answer to a client whose operation reached its quorum.
 *
 * @param siblings values without tombstones; for a write only if requested
 * @param contextToken sealed for this key; empty if the key was never written
 * @param partial whether more siblings exist than an answer can carry: the context covers only those in the answer
 * @param version in a linearizable bucket; 0 in the others
 * @param number what the key holds after an increment
 * @param expiryMillis when that number expires, in Unix time; 0 if it does not
 * @param timeMillis the clock against which the expiry of a linearizable read or of an increment counts; 0 if it is not known, and for a number without an expiry
 */
public record ClientAnswer(
        List<Sibling> siblings,
        Bytes contextToken,
        Report report,
        boolean partial,
        long version,
        long number,
        long expiryMillis,
        long timeMillis) {

    public ClientAnswer(
            List<Sibling> siblings, Bytes contextToken, Report report, boolean partial, long version, long number) {
        this(siblings, contextToken, report, partial, version, number, 0, 0);
    }

    public ClientAnswer(List<Sibling> siblings, Bytes contextToken, Report report, boolean partial) {
        this(siblings, contextToken, report, partial, 0, 0);
    }

    public ClientAnswer(List<Sibling> siblings, Bytes contextToken, Report report) {
        this(siblings, contextToken, report, false);
    }

    public long valueBytes() {
        long bytes = 0;
        for (int i = 0; i < siblings.size(); i++) {
            bytes += siblings.get(i).value().length();
        }
        return bytes;
    }
}
