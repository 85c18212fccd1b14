package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.LinkTransport.Contact;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.ClusterLink;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Keeps a {@link ClusterStream} for each link of the ring. Confined to the event loop. */
public final class LinkGrpcTransport implements LinkTransport {
    private final PeerGrpcTransport peers;
    // By cluster number.
    private final SortedMap<Integer, ClusterStream> streams = new TreeMap<>();
    private boolean stopped;

    public LinkGrpcTransport(PeerGrpcTransport peers) {
        this.peers = peers;
    }

    /** The transport to the members of this cluster, whose connections it also uses. */
    public PeerGrpcTransport members() {
        return peers;
    }

    /** Opens the streams of new and changed links, and ends the others. */
    public void follow(LinkPort port, List<ClusterLink> links) {
        for (ClusterStream stream : List.copyOf(streams.values())) {
            if (!links.contains(stream.link())) {
                streams.remove(stream.link().number());
                stream.close("the link was changed or removed");
            }
        }
        for (ClusterLink link : links) {
            if (!stopped && !streams.containsKey(link.number())) {
                ClusterStream stream = new ClusterStream(peers, port, link, each -> {});
                streams.put(link.number(), stream);
                stream.open();
            }
        }
    }

    /** Finds out which cluster is at the addresses of a link. */
    public void probe(LinkPort port, ClusterLink unknown, Duration timeout, Consumer<Contact> found) {
        new ClusterProbe(peers, port, unknown, timeout, found).begin();
    }

    public void stop() {
        stopped = true;
        streams.values().forEach(stream -> stream.close("this node is shutting down"));
    }

    public boolean hasTls() {
        return peers.context.security().hasTls();
    }

    /** Whether the cluster is reachable through TLS. */
    public boolean encrypted(int cluster) {
        ClusterStream stream = streams.get(cluster);
        return stream != null && stream.encrypted();
    }

    @Override
    public Contact contact(int cluster) {
        ClusterStream stream = streams.get(cluster);
        return stream == null ? Contact.NOT_YET : stream.contact();
    }

    @Override
    public void call(int cluster, PeerRequest request, Duration timeout, PeerCalls.Waiter waiter) {
        ClusterStream stream = streams.get(cluster);
        if (stream == null) {
            waiter.failed(PeerCalls.CallFailure.NOT_SENT);
        } else {
            stream.call(request, timeout, waiter);
        }
    }

    @Override
    public long ringOf(int cluster) {
        ClusterStream stream = streams.get(cluster);
        return stream == null ? 0 : stream.ringVersion();
    }

    @Override
    public void tryAnotherNode(int cluster) {
        Optional.ofNullable(streams.get(cluster)).ifPresent(ClusterStream::tryAnotherNode);
    }
}
