package dev.quorate.dynamodb.calls;

import dev.quorate.gateway.refusals.Refusal;
import java.util.List;
import java.util.Set;

/** The operations of DynamoDB that the gateway refuses, each with Quorate's counterpart. */
final class UnservedOperations {
    private static final int MAX_QUOTED_CHARS = 100;

    private record Family(String advice, Set<String> operations) {
        Family(String advice, String... operations) {
            this(advice, Set.of(operations));
        }
    }

    private static final List<Family> FAMILIES = List.of(
            new Family(
                    "there is no PartiQL, so use the calls on items, such as Query and UpdateItem",
                    "ExecuteStatement",
                    "BatchExecuteStatement",
                    "ExecuteTransaction"),
            new Family(
                    "there are no streams, but 'kvctl watch' and Quorate's SDKs follow the changes of a table's bucket",
                    "ListStreams",
                    "DescribeStream",
                    "GetShardIterator",
                    "GetRecords",
                    "DescribeKinesisStreamingDestination",
                    "EnableKinesisStreamingDestination",
                    "DisableKinesisStreamingDestination",
                    "UpdateKinesisStreamingDestination"),
            new Family(
                    "use 'kvctl backup' or 'kvctl snapshot' for the buckets of the tables",
                    "CreateBackup",
                    "DeleteBackup",
                    "DescribeBackup",
                    "ListBackups",
                    "RestoreTableFromBackup",
                    "RestoreTableToPointInTime",
                    "UpdateContinuousBackups"),
            new Family(
                    "use Scan, or 'kvctl backup' for the table's bucket",
                    "ExportTableToPointInTime",
                    "DescribeExport",
                    "ListExports"),
            new Family("use 'kvctl import --table'", "ImportTable", "DescribeImport", "ListImports"),
            new Family(
                    "there are no global tables, but one cluster may span several datacenters",
                    "CreateGlobalTable",
                    "DescribeGlobalTable",
                    "DescribeGlobalTableSettings",
                    "ListGlobalTables",
                    "UpdateGlobalTable",
                    "UpdateGlobalTableSettings",
                    "DescribeTableReplicaAutoScaling",
                    "UpdateTableReplicaAutoScaling"),
            new Family(
                    "there are no policies, and all clients have the rights of the gateway's user",
                    "GetResourcePolicy",
                    "PutResourcePolicy",
                    "DeleteResourcePolicy"),
            new Family(
                    "'kvctl top' shows the busiest keys",
                    "DescribeContributorInsights",
                    "ListContributorInsights",
                    "UpdateContributorInsights"),
            new Family("there are no vector indexes", "SearchVectors"));

    private UnservedOperations() {}

    static Refusal refusalOf(String operation) {
        for (Family family : FAMILIES) {
            if (family.operations.contains(operation)) {
                return new Refusal(
                        Refusal.Kind.UNSUPPORTED,
                        operation,
                        "Quorate does not support the operation " + operation + "; " + family.advice);
            }
        }
        String quoted = operation.substring(0, Math.min(operation.length(), MAX_QUOTED_CHARS));
        return new Refusal(
                Refusal.Kind.UNSUPPORTED,
                quoted,
                "Quorate does not know the operation '" + quoted + "'; nothing was done");
    }
}
