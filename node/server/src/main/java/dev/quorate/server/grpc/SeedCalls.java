package dev.quorate.server.grpc;

import dev.quorate.core.founding.FoundingBallot;
import dev.quorate.core.founding.SeedReply;
import dev.quorate.core.founding.SeedTransport;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.HostPort;
import dev.quorate.proto.peer.v1.FoundRequest;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc.MembershipServiceBlockingStub;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.HostLookup;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Handshakes;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The calls of a node without a ring to its seeds. Each has a connection of its own, and blocks a thread: they are few, and names have to be resolved. */
final class SeedCalls implements SeedTransport {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /** A ring of 65536 slots and a thousand nodes has well below a mebibyte; the rest is for dictionaries. */
    static final int MESSAGE_BYTES = 16 << 20;

    private final JoinRequest self;
    private final NettyEventLoop loop;
    private final TransportSecurity security;

    SeedCalls(JoinRequest self, NettyEventLoop loop, TransportSecurity security) {
        this.self = self;
        this.loop = loop;
        this.security = security;
    }

    /** @throws IllegalArgumentException if the answer cannot be read */
    ClusterSettings join(String seed) {
        return ClusterSettings.of(call(seed, stub -> stub.join(self)));
    }

    @Override
    public void promise(String seed, FoundingBallot ballot, Consumer<SeedReply> reply) {
        ask(seed, FoundRequest.Step.STEP_PROMISE, ballot, Bytes.EMPTY, reply);
    }

    @Override
    public void accept(String seed, FoundingBallot ballot, Bytes charter, Consumer<SeedReply> reply) {
        ask(seed, FoundRequest.Step.STEP_ACCEPT, ballot, charter, reply);
    }

    @Override
    public void enact(String seed, Bytes charter, Consumer<SeedReply> reply) {
        ask(seed, FoundRequest.Step.STEP_ENACT, FoundingBallot.NONE, charter, reply);
    }

    private void ask(
            String seed, FoundRequest.Step step, FoundingBallot ballot, Bytes charter, Consumer<SeedReply> reply) {
        FoundRequest request = FoundRequest.newBuilder()
                .setFounder(self)
                .setStep(step)
                .setBallot(JoinCodec.message(ballot))
                .setCharter(ProtoValues.wrap(charter))
                .build();
        Runnable asking = () -> {
            SeedReply answer = replyTo(seed, request);
            loop.execute(() -> reply.accept(answer));
        };
        Daemons.thread("founder", asking).start();
    }

    private SeedReply replyTo(String seed, FoundRequest request) {
        try {
            return JoinCodec.reply(call(seed, stub -> stub.found(request)));
        } catch (StatusRuntimeException failure) {
            return new SeedReply.NoVote(words(failure));
        } catch (IllegalArgumentException malformed) {
            return new SeedReply.NoVote("its answer cannot be read: " + malformed.getMessage());
        }
    }

    /** Tries the addresses of the seed's name until a node answers at one. */
    private <T> T call(String seed, Function<MembershipServiceBlockingStub, T> call) {
        HostLookup.Answer found = HostLookup.findNow(HostPort.parse(seed));
        StatusRuntimeException last =
                Status.UNAVAILABLE.withDescription(found.problem()).asRuntimeException();
        for (InetSocketAddress address : found.addresses()) {
            ManagedChannel channel = DirectChannel.to(address, security.toMember(), loop)
                    .maxInboundMessageSize(MESSAGE_BYTES)
                    .build();
            try {
                return call.apply(MembershipServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.UNAVAILABLE || StatusMapping.isNotFounded(failure)) {
                    throw failure;
                }
                last = failure;
            } finally {
                channel.shutdownNow();
            }
        }
        throw last;
    }

    /** Why a call failed, to follow the address of the seed. */
    static String words(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String reason = StatusMapping.reasonOf(failure);
        if (!reason.isEmpty()) {
            return reason + ", " + status.getDescription();
        }
        Optional<String> mismatch = Handshakes.mismatch(failure).map(found -> ConnectionEnd.withMember(found, failure));
        if (mismatch.isPresent()) {
            return "it " + mismatch.get();
        }
        String innermost = ConnectionEnd.rootCause(status);
        if (innermost.contains("Connection refused")) {
            return "connection refused: no node listens there";
        }
        return status.getCode() == Status.Code.UNIMPLEMENTED
                ? "this is no peer address of a node: join.seeds needs peer addresses (port 7401 by default)"
                : status.getCode() + ", " + innermost;
    }
}
