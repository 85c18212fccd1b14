package dev.quorate.cli.dev;

import dev.quorate.cli.terminal.ByteSize;
import dev.quorate.cli.terminal.CommandFailure;
import java.math.BigInteger;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option by which a new local cluster gets the setting {@code replication.maxRecord}. */
final class MaxRecordOption {
    @Option(
            names = "--max-record",
            paramLabel = "SIZE",
            description = "Largest size of a key and its value together in a new cluster, such as 256KiB; at most 1MiB."
                    + " It sets replication.maxRecord. Default: 10KiB.")
    private @Nullable String size;

    /**
     * Empty without the option.
     *
     * @throws CommandFailure if no node would accept the size
     */
    Optional<Integer> bytes() {
        return Optional.ofNullable(size)
                .map(text -> ByteSize.parse(text)
                        .filter(bytes -> bytes.compareTo(BigInteger.valueOf(ByteSize.MAX_RECORD_BYTES)) <= 0)
                        .orElseThrow(() -> CommandFailure.usage(
                                "--max-record must be a size of at most 1MiB, such as 256KiB, not '" + text + "'"))
                        .intValue());
    }

    /** The sessions and cached pages of Redis libraries, and the items of DynamoDB, often exceed the default. */
    static Optional<Integer> forGateways(Optional<Integer> chosen) {
        return chosen.or(() -> Optional.of(ByteSize.MAX_RECORD_BYTES));
    }
}
