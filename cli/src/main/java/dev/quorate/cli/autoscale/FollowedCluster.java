package dev.quorate.cli.autoscale;

import dev.quorate.cli.cluster.DiskRemovals;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.ExpectedNode;
import dev.quorate.cli.connect.LostKeysNotice;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.CommitPlanRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanRequest;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster at the addresses of its present members, since those that the command was given may leave. */
final class FollowedCluster implements ScaledCluster, AutoCloseable {
    private final Supplier<List<Endpoint>> seeds;
    private final Duration timeout;

    private @Nullable GetClusterResponse known;
    private @Nullable AdminConnection admin;
    private int turn;

    FollowedCluster(Supplier<List<Endpoint>> seeds, Duration timeout) {
        this.seeds = seeds;
        this.timeout = timeout;
    }

    @Override
    public GetClusterResponse members() {
        close();
        admin = AdminConnection.of(endpoints(), timeout);
        GetClusterResponse cluster = ClusterChanges.cluster(admin);
        known = cluster;
        return cluster;
    }

    /** Another node is first at each round, so one that hangs or is cut off delays only some rounds. */
    private List<Endpoint> endpoints() {
        List<Endpoint> given = seeds.get();
        GetClusterResponse cluster = known;
        if (cluster == null) {
            return rotated(given);
        }
        Set<Endpoint> all = new LinkedHashSet<>();
        List<Endpoint> owners = cluster.getMembersList().stream()
                .filter(ObservedState::isNormal)
                .map(member -> given.get(0).at(member.getClientAddress()))
                .toList();
        // The given ones last: a name there may lead to nodes that have got other addresses.
        Stream.concat(rotated(owners).stream(), given.stream())
                .forEach(endpoint -> all.add(endpoint.expecting(ExpectedNode.of(cluster.getClusterId()))));
        return List.copyOf(all);
    }

    private List<Endpoint> rotated(List<Endpoint> endpoints) {
        List<Endpoint> rotated = new ArrayList<>(endpoints);
        Collections.rotate(rotated, -turn++);
        return rotated;
    }

    private AdminConnection admin() {
        return Objects.requireNonNull(admin, "a round has begun");
    }

    @Override
    public GetAutoscaleResponse decision() {
        return admin().call(Stubs::getAutoscale);
    }

    @Override
    public List<String> lostKeys() {
        return new LostKeysNotice(admin()).current();
    }

    @Override
    public CheckDiskRemovalResponse checkDisk(Member member) {
        try {
            return admin().call(stubs -> DiskRemovals.ask(stubs, member));
        } catch (CommandFailure failure) {
            return DiskRemovals.unanswered(failure.text());
        }
    }

    @Override
    public Optional<CheckDiskRemovalResponse> checkOwnDisk(Member member, MemberStatus status) {
        try {
            return Optional.of(
                    admin().callAt(member.getAdminAddress(), stubs -> DiskRemovals.askAboutOwn(stubs, status)));
        } catch (CommandFailure silent) {
            return Optional.empty();
        }
    }

    @Override
    public GetPlanResponse plan(List<StagedChange> changes) {
        GetPlanRequest request = GetPlanRequest.newBuilder()
                .addAllChanges(changes)
                .setKeepSpread(true)
                .build();
        return admin().call(stubs -> stubs.cluster().getPlan(request));
    }

    @Override
    public void commit(String planId, List<StagedChange> changes) {
        CommitPlanRequest request = CommitPlanRequest.newBuilder()
                .setPlanId(planId)
                .setKeepSpread(true)
                .addAllChanges(changes)
                .build();
        admin().change(stubs -> stubs.cluster().commitPlan(request));
    }

    @Override
    public GetClusterResponse confirmedMembers() {
        GetClusterResponse cluster = ClusterChanges.cluster(admin());
        GetClusterResponse newest = cluster;
        int missing = cluster.getVotersCount() / 2 + 1;
        List<String> silent = new ArrayList<>();
        List<Member> voters = cluster.getMembersList().stream()
                .filter(member -> cluster.getVotersList().contains(member.getId()))
                .sorted(Comparator.comparing(member -> !member.getReachable()))
                .toList();
        for (Member voter : voters) {
            try {
                GetClusterResponse its = admin().callAt(voter.getAdminAddress(), Stubs::getCluster);
                newest = its.getRingVersion() > newest.getRingVersion() ? its : newest;
                if (--missing == 0) {
                    return newest;
                }
            } catch (CommandFailure failure) {
                silent.add(failure.text());
            }
        }
        throw new CommandFailure(
                ExitCode.UNAVAILABLE,
                "no majority of the voters confirms the members: " + String.join("; ", silent),
                null);
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
            admin = null;
        }
    }
}
