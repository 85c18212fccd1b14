package dev.quorate.cli.bucket;

import com.google.protobuf.Duration;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.admin.v1.BlindWrites;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.ReadRepair;
import dev.quorate.proto.kv.v1.Mode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the settings of a bucket that can change. Nodes check the quorums against N. */
final class BucketOptions {
    /** Named as on the command line, like the two below. */
    enum CountedNodes {
        strict(Mode.MODE_STRICT),
        sloppy(Mode.MODE_SLOPPY);

        private final Mode mode;

        CountedNodes(Mode mode) {
            this.mode = mode;
        }
    }

    enum BlindPolicy {
        overwrite_seen(BlindWrites.BLIND_WRITES_OVERWRITE_SEEN),
        sibling(BlindWrites.BLIND_WRITES_SIBLING),
        reject(BlindWrites.BLIND_WRITES_REJECT);

        private final BlindWrites policy;

        BlindPolicy(BlindWrites policy) {
            this.policy = policy;
        }

        @Override
        public String toString() {
            return name().replace('_', '-');
        }
    }

    enum RepairTiming {
        async(ReadRepair.READ_REPAIR_ASYNC),
        blocking(ReadRepair.READ_REPAIR_BLOCKING);

        private final ReadRepair timing;

        RepairTiming(ReadRepair timing) {
            this.timing = timing;
        }
    }

    @Option(names = "--r", paramLabel = "NUMBER", description = "Replicas that must answer a read (R), 1 to N.")
    private @Nullable Integer r;

    @Option(names = "--w", paramLabel = "NUMBER", description = "Replicas that must store a write (W), 1 to N.")
    private @Nullable Integer w;

    @Option(
            names = "--read-mode",
            paramLabel = "MODE",
            description =
                    "strict: only owners count towards R. sloppy: a fallback counts in place of an unreachable owner.")
    private @Nullable CountedNodes readMode;

    @Option(names = "--write-mode", paramLabel = "MODE", description = "strict or sloppy: the same for W.")
    private @Nullable CountedNodes writeMode;

    @Option(
            names = "--blind-writes",
            paramLabel = "POLICY",
            description = "The effect of a write without a context. overwrite-seen: it replaces all earlier"
                    + " values. sibling: it becomes a sibling. reject: it is refused, unless it has --if-absent.")
    private @Nullable BlindPolicy blindWrites;

    @Option(
            names = "--read-repair",
            paramLabel = "WHEN",
            description = "async: a read answers before stale replicas are repaired. blocking: it waits for that.")
    private @Nullable RepairTiming readRepair;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Values that are written without --ttl expire after this time, 1s to 3650d; or none.")
    private @Nullable String ttl;

    @Option(
            names = "--local",
            negatable = true,
            description =
                    "Keep the keys in this cluster: links do not carry the bucket, and do not report that as a problem.")
    private @Nullable Boolean local;

    @Option(
            names = "--changes",
            paramLabel = "DURATION",
            description =
                    "Keep a change feed for 'kvctl watch' and incremental backups, with this retention, for example 3d. 0 or none turns it off, and all its cursors expire.")
    private @Nullable String changes;

    /** Has only what the command line names. */
    BucketSettings settings() {
        BucketSettings.Builder settings = BucketSettings.newBuilder();
        if (r != null) {
            settings.setR(positive("--r", r));
        }
        if (w != null) {
            settings.setW(positive("--w", w));
        }
        if (readMode != null) {
            settings.setReadMode(readMode.mode);
        }
        if (writeMode != null) {
            settings.setWriteMode(writeMode.mode);
        }
        if (blindWrites != null) {
            settings.setBlindWrites(blindWrites.policy);
        }
        if (readRepair != null) {
            settings.setReadRepair(readRepair.timing);
        }
        if (ttl != null) {
            settings.setExpireAfter(lifetime(ttl));
        }
        if (changes != null) {
            settings.setChanges(retention(changes));
        }
        if (local != null) {
            settings.setLocal(local);
        }
        return settings.build();
    }

    static int positive(String option, int number) {
        CommandFailure.require(number >= 1, option + " must be at least 1, not " + number + "; nothing was changed");
        return number;
    }

    private static Duration retention(String text) {
        try {
            java.time.Duration retention =
                    text.matches("(?i)0|none|off") ? java.time.Duration.ZERO : DurationConverter.parse(text);
            return retention.isZero() ? Duration.getDefaultInstance() : Lifetimes.of("--changes", retention);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--changes: " + e.getMessage(), "to turn the feed off, write --changes 0", e);
        }
    }

    private static Duration lifetime(String text) {
        if (text.equalsIgnoreCase("none")) {
            return Duration.getDefaultInstance();
        }
        try {
            return Lifetimes.of("--ttl", DurationConverter.parse(text));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--ttl: " + e.getMessage(), "for no default expiry, write --ttl none", e);
        }
    }
}
