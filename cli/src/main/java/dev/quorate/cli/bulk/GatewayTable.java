package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.tables.Catalog;
import dev.quorate.dynamodb.tables.DefinitionFormat;
import dev.quorate.dynamodb.tables.Names;
import dev.quorate.dynamodb.tables.TableDefinition;
import dev.quorate.gateway.store.Key;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A table of the gateway for DynamoDB clients, as it was defined when an import began. */
record GatewayTable(String namespace, TableDefinition definition) {
    static void checkNames(String namespace, String name) {
        try {
            Names.checkNamespace(namespace);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.usage("--namespace: " + wrong.getMessage(), "name that of the gateway");
        }
        CommandFailure.require(!name.isEmpty(), "--table needs the name of a table");
    }

    /** @throws CommandFailure unless the table is active, and this user sees its bucket */
    static GatewayTable read(RotatingConnection nodes, TimedTopology cluster, String namespace, String name)
            throws InterruptedException {
        TableDefinition stored = cluster.bucket(namespace) == null ? null : stored(nodes, namespace, name);
        if (stored == null || stored.status() == TableDefinition.Status.DELETED) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "there is no table " + name + " in the namespace " + namespace
                            + ", or this user may not read its definition; nothing was written",
                    "create the table through the gateway, with the keys of the exported one, and name the gateway's --namespace");
        }
        if (stored.status() != TableDefinition.Status.ACTIVE) {
            throw CommandFailure.precondition(
                    "the table " + name + " is " + stored.status() + "; nothing was written",
                    "run the command again when DescribeTable says ACTIVE");
        }
        GatewayTable table = new GatewayTable(namespace, stored);
        BulkBucket.named(cluster.topology(), table.bucket(), "import as a user who may write that bucket");
        return table;
    }

    private static @Nullable TableDefinition stored(RotatingConnection nodes, String namespace, String name)
            throws InterruptedException {
        Key key = Catalog.keyOf(namespace, name);
        GetRequest request = GetRequest.newBuilder()
                .setBucket(key.bucket())
                .setKey(ByteString.copyFrom(key.name()))
                .build();
        GetResponse found = nodes.patiently(connection -> connection.call(
                ClusterConnection.Effect.READS, stubs -> stubs.kv().get(request)));
        try {
            return found.getSiblingsCount() == 0
                    ? null
                    : DefinitionFormat.decode(found.getSiblings(0).getValue().toByteArray());
        } catch (DynamoException unreadable) {
            throw new CommandFailure(
                    ExitCode.PRECONDITION,
                    unreadable.getMessage(),
                    "use the kvctl of the gateway's release",
                    unreadable);
        }
    }

    String bucket() {
        return Names.bucket(namespace, definition.name());
    }

    /**
     * Whether the rows that were made by this definition are still right. Call it after the last write: the pass that follows a later change of the TTL finds
     * all of them.
     */
    boolean isCurrent(RotatingConnection nodes) throws InterruptedException {
        TableDefinition now = stored(nodes, namespace, definition.name());
        return now != null
                && now.status() == TableDefinition.Status.ACTIVE
                && now.id().equals(definition.id())
                && Objects.equals(
                        now.timeToLive().expiringAttribute(),
                        definition.timeToLive().expiringAttribute());
    }
}
