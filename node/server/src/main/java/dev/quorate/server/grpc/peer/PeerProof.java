package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.proto.peer.v1.PeerWhereabouts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Reports the addresses of a node, with a proof of its identity. The node that connects sends a random challenge; the other one answers with an HMAC of
 * the challenge, its number, boot, uuid and addresses under the cluster key. A recorded answer is worthless, and a node of another cluster that now has
 * the address of a member cannot make one. Confined to the event loop.
 */
public final class PeerProof {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int CHALLENGE_BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";

    /** The uuid of a node's data directory, and its addresses. */
    public record Location(String uuid, NodeAddresses addresses) {}

    private final SecretKeySpec key;
    private final Supplier<Optional<Location>> own;

    /** @param own empty while a port is not bound yet */
    public PeerProof(Bytes clusterKey, Supplier<Optional<Location>> own) {
        this.key = new SecretKeySpec(clusterKey.unsafeArray(), ALGORITHM);
        this.own = own;
    }

    static ByteString newChallenge() {
        byte[] challenge = new byte[CHALLENGE_BYTES];
        RANDOM.nextBytes(challenge);
        return ByteString.copyFrom(challenge);
    }

    /** Adds the addresses of this node to a greeting. */
    PeerGreeting located(PeerGreeting greeting) {
        return own.get()
                .map(here -> greeting.toBuilder()
                        .setWhereabouts(PeerWhereabouts.newBuilder()
                                .setClientAddress(here.addresses().client())
                                .setPeerAddress(here.addresses().peer())
                                .setAdminAddress(here.addresses().admin())
                                .setUuid(here.uuid()))
                        .build())
                .orElse(greeting);
    }

    /** Adds the proof to a greeting with addresses. */
    PeerGreeting proven(PeerGreeting greeting, ByteString challenge) {
        return greeting.hasWhereabouts()
                ? greeting.toBuilder()
                        .setProof(ByteString.copyFrom(proof(greeting, challenge)))
                        .build()
                : greeting;
    }

    /** The addresses of the node that answered; empty if it sent none, or no valid proof. */
    Optional<Location> location(PeerGreeting answer, ByteString challenge) {
        boolean proven = answer.hasWhereabouts()
                && MessageDigest.isEqual(answer.getProof().toByteArray(), proof(answer, challenge));
        if (!proven) {
            return Optional.empty();
        }
        PeerWhereabouts there = answer.getWhereabouts();
        return Optional.of(new Location(
                there.getUuid(),
                new NodeAddresses(there.getClientAddress(), there.getPeerAddress(), there.getAdminAddress())));
    }

    private byte[] proof(PeerGreeting greeting, ByteString challenge) {
        Mac mac;
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
        } catch (GeneralSecurityException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
        PeerWhereabouts there = greeting.getWhereabouts();
        mac.update(ByteBuffer.allocate(12)
                .putInt(greeting.getNode())
                .putLong(greeting.getBoot())
                .flip());
        part(mac, challenge.toByteArray());
        for (String text : new String[] {
            greeting.getClusterId(),
            there.getUuid(),
            there.getClientAddress(),
            there.getPeerAddress(),
            there.getAdminAddress()
        }) {
            part(mac, text.getBytes(StandardCharsets.UTF_8));
        }
        return mac.doFinal();
    }

    /** With a length prefix, so that different lists of parts have different bytes. */
    private static void part(Mac mac, byte[] part) {
        mac.update(ByteBuffer.allocate(4).putInt(part.length).flip());
        mac.update(part);
    }
}
