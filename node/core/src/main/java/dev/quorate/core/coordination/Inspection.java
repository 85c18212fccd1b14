package dev.quorate.core.coordination;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The record of one node for a key.
 *
 * @param owner whether the node owns the key; others are listed only if they hold a record
 * @param error why the node did not answer
 * @param behind whether this owner lacks something that another node has
 * @param hintedFor owners for which the node keeps hints
 * @param intent null unless a transaction has locked the key there
 */
public record Inspection(
        NodeId node,
        boolean owner,
        Optional<String> error,
        @Nullable VersionedObject object,
        boolean behind,
        List<NodeId> hintedFor,
        @Nullable Intent intent) {}
