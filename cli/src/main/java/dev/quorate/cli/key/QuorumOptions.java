package dev.quorate.cli.key;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the quorum of a request. Numbers are checked by the nodes, which know N. */
abstract class QuorumOptions {
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "strict: only owners count. sloppy: a fallback counts in place of an unreachable owner."
                    + " Default: the bucket's.")
    @Nullable
    QuorumMode mode;

    /** For a read that prepares this write. */
    static ReadOptions readingLike(WriteOptions writing) {
        return ReadOptions.newBuilder()
                .setConsistency(writing.getConsistency())
                .setMode(writing.getMode())
                .build();
    }

    private static ReadOptions.Builder reading(@Nullable Level level, @Nullable Integer r) {
        ReadOptions.Builder options = ReadOptions.newBuilder();
        if (level != null) {
            options.setConsistency(level.consistency);
        }
        if (r != null) {
            options.setR(r);
        }
        return options;
    }

    /** Consistency levels, named as on the command line. */
    enum Level {
        one(Consistency.CONSISTENCY_ONE),
        quorum(Consistency.CONSISTENCY_QUORUM),
        local_quorum(Consistency.CONSISTENCY_LOCAL_QUORUM),
        all(Consistency.CONSISTENCY_ALL);

        private final Consistency consistency;

        Level(Consistency consistency) {
            this.consistency = consistency;
        }

        @Override
        public String toString() {
            return name().replace('_', '-');
        }
    }

    /** Whether fallbacks count towards a quorum, named as on the command line. */
    enum QuorumMode {
        strict(Mode.MODE_STRICT),
        sloppy(Mode.MODE_SLOPPY);

        private final Mode mode;

        QuorumMode(Mode mode) {
            this.mode = mode;
        }
    }

    /** How many replicas a read asks. */
    static final class ReadQuorum extends QuorumOptions {
        @Option(
                names = {"-c", "--consistency"},
                paramLabel = "LEVEL",
                description = "Replicas that must answer: one, quorum, all, or local-quorum (a majority in"
                        + " the datacenter of the node that is asked). Default: the bucket's R.")
        private @Nullable Level level;

        @Option(
                names = "--r",
                paramLabel = "NUMBER",
                description = "Replicas that must answer, as a number (R). Overrides -c.")
        private @Nullable Integer r;

        @Option(names = "--pr", paramLabel = "NUMBER", description = "How many of these replicas must be owners (PR).")
        private @Nullable Integer pr;

        ReadOptions options() {
            ReadOptions.Builder options = reading(level, r);
            if (pr != null) {
                options.setPr(pr);
            }
            if (mode != null) {
                options.setMode(mode.mode);
            }
            return options.build();
        }
    }

    /** How many owners a scan asks. Scans are always strict. */
    static final class ScanQuorum {
        @Option(
                names = {"-c", "--consistency"},
                paramLabel = "LEVEL",
                description = "Owners that are asked for each key: one, quorum or all. Default: the bucket's R.")
        private @Nullable Level level;

        @Option(names = "--r", paramLabel = "NUMBER", description = "The same as a number (R). Overrides -c.")
        private @Nullable Integer r;

        ReadOptions options() {
            CommandFailure.require(
                    level != Level.local_quorum, "scans have no local quorum: use -c one, quorum or all");
            return reading(level, r).build();
        }
    }

    /** How many owners a query asks. Queries are always strict. */
    static final class QueryQuorum {
        @Option(
                names = {"-c", "--consistency"},
                paramLabel = "LEVEL",
                description = "Owners that must answer: one, quorum, all, or local-quorum. Default: the bucket's R.")
        private @Nullable Level level;

        @Option(names = "--r", paramLabel = "NUMBER", description = "The same as a number (R). Overrides -c.")
        private @Nullable Integer r;

        ReadOptions options() {
            return reading(level, r).build();
        }
    }

    /** How many replicas a write waits for. */
    static final class WriteQuorum extends QuorumOptions {
        @Option(
                names = {"-c", "--consistency"},
                paramLabel = "LEVEL",
                description =
                        "Replicas that must store the write on disk: one, quorum, all, or local-quorum (a majority in"
                                + " the datacenter of the node that is asked). Default: the bucket's W.")
        private @Nullable Level level;

        @Option(
                names = "--w",
                paramLabel = "NUMBER",
                description = "Replicas that must store the write on disk, as a number (W). Overrides -c.")
        private @Nullable Integer w;

        @Option(names = "--pw", paramLabel = "NUMBER", description = "How many of these replicas must be owners (PW).")
        private @Nullable Integer pw;

        WriteOptions.Builder options() {
            WriteOptions.Builder options = WriteOptions.newBuilder();
            if (level != null) {
                options.setConsistency(level.consistency);
            }
            if (w != null) {
                options.setW(w);
            }
            if (pw != null) {
                options.setPw(pw);
            }
            if (mode != null) {
                options.setMode(mode.mode);
            }
            return options;
        }
    }
}
