package dev.quorate.cli.terminal;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.sdk.routing.PartitionFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the keys of one partition key by the name that a program gives to the SDKs' handle. Commands mix it in as the alternative to a prefix. */
public final class PartitionOption {
    @Option(
            names = "--partition",
            paramLabel = "NAME",
            description =
                    "In place of a prefix: the keys of this partition key. NAME is text, and is escaped as by the SDKs' handle of a partition key.")
    private @Nullable String name;

    public boolean isSet() {
        return name != null;
    }

    /** An unset variable of a script must not pass for a partition key, so an empty name is refused too. */
    public void refuseWith(String other, boolean otherIsSet) {
        if (name != null) {
            CommandFailure.require(!otherIsSet, "--partition and " + other + " exclude each other");
            CommandFailure.require(!name.isEmpty(), "--partition is empty; give it a partition key");
        }
    }

    /** What the keys of the partition key begin with. Only for an option that is set. */
    public ByteString prefix(Topology topology, String bucket) {
        ByteString separator = topology.getBucketsList().stream()
                .filter(each -> each.getName().equals(bucket))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no bucket " + bucket + ", or this user has no right in it",
                        "list the buckets: kvctl bucket ls"))
                .getSeparator();
        if (separator.isEmpty()) {
            throw CommandFailure.usage(
                    "--partition needs a bucket with a separator, and " + bucket + " has none",
                    "name another bucket, or select the keys by a prefix");
        }
        return PartitionFormat.prefix(RawText.bytes(Objects.requireNonNull(name)), separator.byteAt(0));
    }
}
