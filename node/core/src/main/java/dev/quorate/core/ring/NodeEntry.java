package dev.quorate.core.ring;

import dev.quorate.core.model.NodeId;

/**
 * A node as the ring knows it. Entries of removed nodes stay, so that their ids and data directories are never taken
 * for new ones. Those of nodes that left may go: such a node has no data.
 *
 * @param uuid of its data directory, so that a repeated join request finds the id that it received; empty for members
 *     with a founding file
 * @param clientAddress host and port where clients reach it
 * @param peerAddress host and port where other nodes reach it
 * @param adminAddress host and port of its administration
 */
public record NodeEntry(
        Member placement,
        String uuid,
        String clientAddress,
        String peerAddress,
        String adminAddress,
        NodeStatus status) {
    /** The uuid of a vacant member. No node has it, so every disk is refused in that place. */
    public static final String NO_DISK = "vacant";

    /** Whether the cluster has given up its disk, and no other has taken that place yet. */
    public boolean isVacant() {
        return status.mayOwn() && uuid.equals(NO_DISK);
    }

    public NodeEntry withoutDisk() {
        return new NodeEntry(placement, NO_DISK, clientAddress, peerAddress, adminAddress, status);
    }

    public NodeId id() {
        return placement.id();
    }

    public NodeAddresses addresses() {
        return new NodeAddresses(clientAddress, peerAddress, adminAddress);
    }

    public NodeEntry with(NodeAddresses now) {
        return new NodeEntry(placement, uuid, now.client(), now.peer(), now.admin(), status);
    }

    public NodeEntry with(NodeStatus newStatus) {
        return new NodeEntry(placement, uuid, clientAddress, peerAddress, adminAddress, newStatus);
    }

    public NodeEntry with(Member newPlacement) {
        return new NodeEntry(newPlacement, uuid, clientAddress, peerAddress, adminAddress, status);
    }
}
