package dev.quorate.server.grpc.join;

import dev.quorate.core.founding.Seed;
import dev.quorate.core.founding.SeedVotes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.peer.v1.FoundRequest;
import dev.quorate.proto.peer.v1.FoundResponse;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.RestoreRequest;
import dev.quorate.proto.peer.v1.RestoreResponse;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.server.system.SystemClock;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/** How a node without a ring answers others: it remembers who waits, and votes on the first ring. Runs on the event loop. */
final class SeedGrpcService extends MembershipServiceGrpc.MembershipServiceImplBase {
    private final JoinRequest self;
    private final NewMembership membership;
    private final CallingMembers callers;
    private final JoinCheck check;
    private final Seed seed;
    private final NodeRestore restore;
    private final BlockingCalls checks;

    /** @throws IdentityException if the votes in the directory are damaged */
    SeedGrpcService(
            JoinRequest self,
            Path directory,
            NewMembership membership,
            CallingMembers callers,
            NodeRestore restore,
            EventLoop loop)
            throws IdentityException {
        this.restore = restore;
        this.checks = new BlockingCalls(loop);
        this.callers = callers;
        this.self = self;
        this.membership = membership;
        Optional<String> token = Optional.of(self.getToken()).filter(text -> !text.isEmpty());
        this.check = new JoinCheck(self.getPeerAddress(), token, new SystemClock());
        SeedVotes stored = JoinedFile.VOTES.read(directory, JoinCodec::votes).orElse(SeedVotes.NONE);
        this.seed = new Seed(JoinCodec.newcomer(self), stored, votes -> store(directory, votes), new SystemClock());
    }

    private static void store(Path directory, SeedVotes votes) {
        try {
            JoinedFile.VOTES.write(directory, JoinCodec.message(votes).toByteArray());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
        if (!check.passes(request, observer)) {
            return;
        }
        RestorePlan plan = restore.plan().orElse(null);
        if (plan != null
                && plan.getMembersList().stream()
                        .anyMatch(member -> member.getDisk().equals(request.getUuid()))) {
            Answers.send(observer, RestoreCharter.message(plan));
        } else if (plan != null) {
            Answers.fail(
                    observer,
                    StatusMapping.notFounded(
                            "restore",
                            "It is restoring snapshot " + plan.getSnapshotName()
                                    + ", and admits other nodes after that."));
        } else if (hasOtherSeeds(request)) {
            Answers.fail(observer, StatusMapping.notFounded("seeds", otherSeeds(request)));
        } else {
            seed.asked(JoinCodec.newcomer(request));
            Answers.fail(observer, StatusMapping.notFounded());
        }
    }

    private boolean hasOtherSeeds(JoinRequest other) {
        return !other.getSeedsList().equals(self.getSeedsList());
    }

    private String otherSeeds(JoinRequest other) {
        return self.getPeerAddress() + " has the seeds " + self.getSeedsList() + ", and " + other.getPeerAddress()
                + " has " + other.getSeedsList() + ": until there is a cluster, all nodes need the same.";
    }

    @Override
    public void found(FoundRequest request, StreamObserver<FoundResponse> observer) {
        if (!check.passes(request.getFounder(), observer)) {
            return;
        }
        Optional<String> cluster = membership
                .settings()
                .map(ClusterSettings::clusterId)
                .or(() -> restore.plan().map(RestorePlan::getClusterId))
                .or(callers::clusterId);
        if (cluster.isPresent()) {
            Answers.send(observer, JoinCodec.serving(cluster.get()));
        } else if (hasOtherSeeds(request.getFounder())) {
            Answers.fail(observer, StatusMapping.clusterMismatch(otherSeeds(request.getFounder())));
        } else {
            try {
                Answers.send(observer, carryOut(request));
            } catch (IOException | UncheckedIOException failed) {
                Answers.fail(
                        observer,
                        StatusMapping.notFounded("disk", "It cannot write to its disk: " + failed.getMessage()));
            } catch (IllegalArgumentException malformed) {
                Answers.invalid(observer, "charter", malformed.getMessage());
            }
        }
    }

    private FoundResponse carryOut(FoundRequest request) throws IOException {
        Bytes charter = ProtoValues.copyOf(request.getCharter());
        return switch (request.getStep()) {
            case STEP_PROMISE -> JoinCodec.message(seed.promise(JoinCodec.ballot(request.getBallot())));
            case STEP_ACCEPT -> {
                // A charter that cannot be read would stop every later attempt.
                if (RestoreCharter.planIn(JoinCodec.charter(charter)).isEmpty()) {
                    ClusterSettings.of(JoinCodec.charter(charter));
                }
                yield JoinCodec.message(seed.accept(JoinCodec.ballot(request.getBallot()), charter));
            }
            case STEP_ENACT -> {
                Optional<RestorePlan> plan = RestoreCharter.planIn(JoinCodec.charter(charter));
                yield plan.isPresent() ? adopt(plan.get()) : enact(ClusterSettings.of(JoinCodec.charter(charter)));
            }
            case STEP_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("has no known step");
        };
    }

    private FoundResponse enact(ClusterSettings charter) throws IOException {
        NodeEntry entry = charter.ring().withDisk(self.getUuid());
        if (entry == null) {
            // The ring names the disk that this node had before. It joins as the successor of that one.
            throw new IllegalArgumentException("does not name the present disk of this node");
        }
        return JoinCodec.serving(
                membership.begin(charter.of(entry.id(), charter.ring())).clusterId());
    }

    private FoundResponse adopt(RestorePlan plan) throws IOException {
        restore.adopt(plan);
        return JoinCodec.serving(restore.plan()
                .orElseThrow(() -> new IllegalArgumentException("does not name the present disk of this node"))
                .getClusterId());
    }

    @Override
    public void restore(RestoreRequest request, StreamObserver<RestoreResponse> observer) {
        if (!check.passes(request.getCaller(), observer)) {
            return;
        }
        if (request.getDraft().isEmpty()) {
            restore.goOnWithout(request.getClusterId(), request.getWithoutList());
            Answers.send(observer, restore.state());
        } else {
            checks.answer(
                    observer,
                    () -> {
                        restore.check(RestorePlan.parseFrom(request.getDraft()));
                        return RestoreResponse.getDefaultInstance();
                    },
                    failure -> RestoreResponse.newBuilder()
                            .setProblem(String.valueOf(failure.getMessage()))
                            .build());
        }
    }
}
