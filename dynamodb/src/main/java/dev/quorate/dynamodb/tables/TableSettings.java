package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;

import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@code UpdateTable} can change, apart from the indexes. Only the protection has an effect; the rest is stored and shown. */
public record TableSettings(
        BillingMode billingMode, Throughput throughput, TableClass tableClass, boolean deletionProtection) {
    static final TableSettings DEFAULT =
            new TableSettings(BillingMode.PROVISIONED, Throughput.NONE, TableClass.STANDARD, false);

    public enum BillingMode {
        PROVISIONED,
        PAY_PER_REQUEST
    }

    public enum TableClass {
        STANDARD,
        STANDARD_INFREQUENT_ACCESS
    }

    /** The settings that {@code CreateTable} or {@code UpdateTable} names. Null keeps a setting. */
    record Change(
            @Nullable BillingMode billingMode,
            Throughput throughput,
            @Nullable TableClass tableClass,
            @Nullable Boolean deletionProtection) {
        private static final String NO_REPLICAS =
                "global tables do not exist, but one cluster can span several datacenters";

        /** Also refuses the features that Quorate lacks, unless the request turns them off. */
        static Change read(Parameters request) {
            request.optional("StreamSpecification")
                    .ifPresent(streams -> streams.structure(members -> {
                        if (members.required("StreamEnabled").flag()) {
                            throw streams.unsupported("read the change feed of the table's bucket instead");
                        }
                        return members;
                    }));
            request.optional("SSESpecification")
                    .ifPresent(encryption -> encryption.structure(members -> {
                        if (members.flag("Enabled", false)) {
                            throw encryption.unsupported("encrypt the disks of the nodes instead");
                        }
                        return members;
                    }));
            request.refuse("ResourcePolicy", "give the gateway's user rights to the table's bucket instead");
            for (String name : List.of("VectorIndexes", "VectorIndexUpdates")) {
                request.refuse(name, "there are no vector indexes");
            }
            for (String name : List.of(
                    "ReplicaUpdates",
                    "MultiRegionConsistency",
                    "GlobalTableWitnessUpdates",
                    "GlobalTableSourceArn",
                    "GlobalTableSettingsReplicationMode")) {
                request.refuse(name, NO_REPLICAS);
            }
            return new Change(
                    request.optional("BillingMode")
                            .map(mode -> mode.choice(BillingMode.class))
                            .orElse(null),
                    Throughput.read(request),
                    request.optional("TableClass")
                            .map(name -> name.choice(TableClass.class))
                            .orElse(null),
                    request.optional("DeletionProtectionEnabled")
                            .map(Parameter::flag)
                            .orElse(null));
        }

        boolean isEmpty() {
            return equals(new Change(null, Throughput.NONE, null, null));
        }

        TableSettings applyTo(TableSettings old) {
            BillingMode mode = billingMode == null ? old.billingMode : billingMode;
            if (mode == BillingMode.PAY_PER_REQUEST && throughput.provisions()) {
                throw invalidParameter(
                        "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST");
            }
            return new TableSettings(
                    mode,
                    old.throughput.changedBy(throughput, mode),
                    tableClass == null ? old.tableClass : tableClass,
                    deletionProtection == null ? old.deletionProtection : deletionProtection);
        }
    }
}
