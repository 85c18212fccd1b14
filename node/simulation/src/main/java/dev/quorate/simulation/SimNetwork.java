package dev.quorate.simulation;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Links between machines, and the transport of every simulated node. A link is one stream from a caller to a peer: it
 * has a number, carries the caller's requests one way and the answers back, and ends when it breaks or when one of the
 * processes ends. {@link Paths} decide whether and when a message arrives: by a seed, or as a test says.
 */
final class SimNetwork {
    /** One end of a link. */
    interface Endpoint {
        /** The number by which others address it, from 1. */
        int machine();

        /** The id that it gives as the sender of requests. */
        default NodeId identity() {
            return new NodeId(machine());
        }

        /** The level that it names in greetings. */
        default int supportedLevel() {
            return Feature.LATEST_LEVEL;
        }

        /** The first, if it has several. */
        SimEventLoop loop();

        /** Of the loop that runs now. */
        Receiver receiver();

        /** The loop of a peer for a request of the loop that runs now. */
        default int peerLoop(PeerRequest request, int peerLoops) {
            return 0;
        }

        /** Observes its answer to a ping of a loop whose other requests go to {@code serving}. */
        default void answersPing(SimEventLoop serving) {}

        /** Observes its requests. */
        default void sent(PeerRequest request) {}

        /** Observes its answers. */
        default void answered(PeerRequest request, PeerReply reply) {}
    }

    /** Finds what runs on a machine. */
    interface Endpoints {
        @Nullable
        Endpoint on(int machine);
    }

    /** What lies between the machines. */
    interface Paths {
        /** Lets the message arrive later, more than once, or never. */
        void carry(SimMessage message);

        /** Whether the message is larger than its receiver accepts. */
        default boolean isTooLarge(SimMessage message) {
            return false;
        }

        /** The caller has lost its link and wants another one. */
        default void redial(int from, int to) {}
    }

    static final class Link {
        private final long number;
        private final Endpoint caller;
        private final Endpoint callee;
        private boolean up = true;
        /** Whether to break it as soon as the next request has arrived: applied, but reported as failed. */
        private boolean breakAfterDelivery;

        private Link(long number, Endpoint caller, Endpoint callee) {
            this.number = number;
            this.caller = caller;
            this.callee = callee;
        }

        long number() {
            return number;
        }

        boolean leadsTo(Endpoint endpoint) {
            return callee == endpoint;
        }
    }

    /** One request. Its answer returns to the loop that sent it. */
    private record PeerCall(Link link, int fromLoop, int toLoop, long operationId, PeerRequest request) {}

    private static final PeerReply ANSWER_TOO_LARGE = new PeerReply.Refused(PeerReply.Refusal.RECORD_TOO_LARGE);

    private final SimWorld world;
    private final Endpoints endpoints;
    private final Paths paths;
    private final Situations situations;
    private final @Nullable Link[][] links;
    private long nextLink = 1;

    SimNetwork(SimWorld world, int machines, Endpoints endpoints, Paths paths, Situations situations) {
        this.world = world;
        this.endpoints = endpoints;
        this.paths = paths;
        this.situations = situations;
        this.links = new Link[machines + 1][machines + 1];
    }

    PeerTransport transportOf(Endpoint caller) {
        return new PeerTransport() {
            @Override
            public boolean reachable(NodeId peer) {
                return reaches(caller, peer);
            }

            @Override
            public String unreachableBecause(NodeId peer) {
                return reachable(peer) ? "" : "no simulated link";
            }

            @Override
            public int levelOf(NodeId peer) {
                Link link = linkOf(caller, peer.number());
                return link != null && runs(link.callee) ? link.callee.supportedLevel() : 0;
            }

            @Override
            public long send(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
                Link link = linkOf(caller, peer.number());
                if (link == null) {
                    return NOT_SENT;
                }
                List<SimEventLoop> loops = link.callee.loop().siblings();
                PeerCall call = new PeerCall(
                        link,
                        caller.loop().current().index(),
                        caller.peerLoop(request, loops.size()),
                        operationId,
                        request);
                SimMessage message = new SimMessage(nameOf(caller), peer, request, null, () -> receive(call, timeout));
                if (paths.isTooLarge(message)) {
                    return TOO_LARGE;
                }
                caller.sent(request);
                paths.carry(message);
                return link.number;
            }
        };
    }

    private void receive(PeerCall call, Duration timeout) {
        Link link = call.link;
        PeerRequest request = call.request;
        Endpoint callee = link.callee;
        if (!runs(callee)) {
            return;
        }
        Consumer<PeerReply> answer = reply -> reply(call, reply);
        callee.loop()
                .siblings()
                .get(call.toLoop)
                .run(() -> callee.receiver().onRequest(link.caller.identity(), request, timeout, answer));
        if (link.breakAfterDelivery && link.up) {
            link.breakAfterDelivery = false;
            situations.happened(Situation.APPLIED_BUT_REPORTED_FAILED);
            breakLink(link);
        }
    }

    private void reply(PeerCall call, PeerReply reply) {
        Link link = call.link;
        PeerRequest request = call.request;
        if (link.callee.loop().dead()) {
            return;
        }
        link.callee.answered(request, reply);
        if (request instanceof PeerRequest.Ping) {
            List<SimEventLoop> loops = link.callee.loop().siblings();
            link.callee.answersPing(loops.get(
                    call.fromLoop * loops.size() / link.caller.loop().siblings().size()));
        }
        SimMessage message = answer(call, reply);
        paths.carry(paths.isTooLarge(message) ? answer(call, ANSWER_TOO_LARGE) : message);
    }

    private SimMessage answer(PeerCall call, PeerReply reply) {
        Link link = call.link;
        PeerRequest request = call.request;
        NodeId peer = nameOf(link.callee);
        return new SimMessage(peer, nameOf(link.caller), request, reply, () -> {
            // Delivered even if the link has broken meanwhile: core has to ignore the answer by its link number.
            if (runs(link.caller)) {
                link.caller.loop().siblings().get(call.fromLoop).run(() -> {
                    if (!link.up) {
                        situations.happened(Situation.ANSWER_ON_A_DEAD_LINK);
                    }
                    link.caller.receiver().onReply(peer, link.number, call.operationId, reply);
                });
            }
        });
    }

    private boolean runs(Endpoint endpoint) {
        return endpoints.on(endpoint.machine()) == endpoint;
    }

    private static NodeId nameOf(Endpoint endpoint) {
        return new NodeId(endpoint.machine());
    }

    /** The link between two machines, even if a process at its ends is gone. */
    @Nullable
    Link link(int from, int to) {
        return to >= 1 && to < links.length ? links[from][to] : null;
    }

    private @Nullable Link linkOf(Endpoint caller, int to) {
        Link link = link(caller.machine(), to);
        return link != null && link.caller == caller ? link : null;
    }

    /** Whether the caller has a link to that machine, perhaps to a process that has ended. */
    boolean reaches(Endpoint caller, NodeId peer) {
        return linkOf(caller, peer.number()) != null;
    }

    boolean isOpen(Endpoint caller, Endpoint callee) {
        Link link = linkOf(caller, callee.machine());
        return link != null && link.leadsTo(callee);
    }

    void open(Endpoint caller, Endpoint callee) {
        links[caller.machine()][callee.machine()] = new Link(nextLink++, caller, callee);
    }

    /** The link takes no further requests. The caller is not notified, so its calls wait for their timeouts. */
    void close(int from, int to) {
        links[from][to] = null;
    }

    /** Ends the link and notifies the caller. */
    void breakLink(Link link) {
        if (!link.up) {
            return;
        }
        link.up = false;
        int from = link.caller.machine();
        int to = link.callee.machine();
        if (links[from][to] == link) {
            close(from, to);
        }
        world.note(from, 7_000 + link.number);
        if (runs(link.caller)) {
            for (SimEventLoop loop : link.caller.loop().siblings()) {
                loop.run(() -> link.caller.receiver().onLinkLost(nameOf(link.callee), link.number));
            }
            paths.redial(from, to);
        }
    }

    void breakIfUp(int from, int to) {
        Link link = links[from][to];
        if (link != null) {
            breakLink(link);
        }
    }

    /** The next request over this link is executed and reported as lost. */
    void failAfterNextDelivery(int from, int to) {
        Link link = links[from][to];
        if (link != null) {
            link.breakAfterDelivery = true;
        }
    }
}
