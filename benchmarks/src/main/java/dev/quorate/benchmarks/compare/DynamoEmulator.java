package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.cluster.Programs;
import java.nio.file.Path;
import java.util.List;

/** One process that serves DynamoDB's API on loopback, and keeps one copy of the data. */
final class DynamoEmulator extends OtherStore {
    private final Kind kind;
    private final String program;

    enum Kind {
        /** In memory. */
        dynalite(false, "--createTableMs=0"),
        /** In a file of SQLite. */
        dynoxide(true, "--db-path=tables.db");

        final boolean hasTransactions;
        private final String option;

        Kind(boolean hasTransactions, String option) {
            this.hasTransactions = hasTransactions;
            this.option = option;
        }

        String advice() {
            return "run benchmarks/compare, which fetches " + this + ", or name its program with --" + this;
        }
    }

    /** @param program a name on the PATH, or an absolute path */
    DynamoEmulator(Kind kind, Path folder, String program) {
        super(kind.name(), folder, kind.advice());
        this.kind = kind;
        this.program = program;
    }

    /** Dynalite has no option --version, and would start to serve. */
    static boolean runs(String program) throws InterruptedException {
        return Programs.output(Path.of("."), program, "--help").isPresent();
    }

    Kind kind() {
        return kind;
    }

    @Override
    int nodes() {
        return 1;
    }

    @Override
    List<String> command(int node) {
        return List.of(program, "--host=" + HOST, "--port=" + clientPort(node), kind.option);
    }
}
