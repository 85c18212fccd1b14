package dev.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.cli.kubernetes.Answers.Answer;
import dev.quorate.cli.kubernetes.Answers.Catalog;
import dev.quorate.cli.kubernetes.Installation.Rack;
import dev.quorate.cli.kubernetes.ModelWorld.Disk;
import dev.quorate.cli.kubernetes.ModelWorld.Node;
import dev.quorate.cli.kubernetes.Resources.Budget;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Pod;
import dev.quorate.cli.kubernetes.Resources.Pod.Phase;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.cli.kubernetes.Resources.Secret;
import dev.quorate.cli.kubernetes.Resources.StatefulSet;
import dev.quorate.cli.machines.Machines;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.TokenHash;
import dev.quorate.proto.admin.v1.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Shows a {@link ModelWorld} to the controller, and judges each of its tasks by the truth. No controller can know what happens after its last look, so what no
 * precondition covers is judged by the truth at that look, or at the end of the task before if that was later.
 */
final class ModelSite implements Site {
    /** Happens before and after each call. It may change the world, fail the call, or end the controller. */
    interface Interlude {
        void happen() throws IOException;
    }

    final Set<String> silent = new TreeSet<>();
    /** By pod, the outdated view of a node that is cut off from its peers. */
    final Map<String, GetClusterResponse> staleViews = new TreeMap<>();

    final List<Task> done = new ArrayList<>();
    final Set<ByteString> revoked = new HashSet<>();
    Interlude interlude = () -> {};
    boolean storeWorks = true;
    boolean restoreWasTried;

    private final ModelWorld world;
    private final List<Rack> racks;

    private List<String> unused = List.of();
    private List<String> lost = List.of();
    private List<String> handedOver = List.of();
    private List<String> dispensable = List.of();
    private List<String> restartable = List.of();

    ModelSite(ModelWorld world, List<Rack> racks) {
        this.world = world;
        this.racks = racks;
    }

    @Override
    public Resources resources() throws IOException {
        interlude.happen();
        noteKubernetes();
        List<StatefulSet> sets = racks.stream()
                .map(rack -> new StatefulSet(
                        new Ref(rack.name(), "", ""),
                        rack,
                        world.wantsLast && rack.name().equals("a") ? 2 : 1,
                        "",
                        world.revision))
                .toList();
        List<Claim> claims = new ArrayList<>();
        world.disks.forEach((pod, disk) -> claims.add(
                new Claim(disk.ref, disk.bytes, true, isMounted(pod), disk.lostSince == null ? "" : "m1", disk.marks)));
        return new Resources(
                sets,
                List.copyOf(world.pods.values()),
                claims,
                world.budget,
                world.authority,
                Map.of("shop", world.secret));
    }

    private boolean isMounted(String pod) {
        return world.disks.get(pod).mountedByStranger
                || (world.pods.containsKey(pod) && !world.is(pod, Phase.UNSCHEDULED));
    }

    @Override
    public Answers answers(Resources resources) throws IOException {
        interlude.happen();
        noteCluster();
        List<String> hints = world.nodes.stream()
                .filter(node -> node.lacksHints)
                .map(node -> node.id)
                .toList();
        SortedMap<String, Answer> byPod = new TreeMap<>();
        for (Pod pod : resources.pods()) {
            Node node = world.running(pod.name());
            if (node != null && !silent.contains(pod.name())) {
                byPod.put(
                        pod.name(),
                        new Answer(
                                staleViews.getOrDefault(pod.name(), world.viewOf(pod.name())), !node.refills, hints));
            }
        }
        List<List<String>> rows = world.nodes.stream()
                .filter(node -> node.owns() && node.pod.startsWith("a"))
                .map(node -> List.of(node.id, "n2", "n3"))
                .toList();
        Catalog catalog = new Catalog(
                Map.copyOf(world.buckets), Stream.ofNullable(world.user).toList(), ModelWorld.REPLACE_AFTER, rows);
        return new Answers(byPod, Map.of(), byPod.isEmpty() ? null : catalog);
    }

    private List<String> podsWhere(BiPredicate<String, Disk> condition) {
        return world.disks.keySet().stream()
                .filter(pod -> condition.test(pod, world.disks.get(pod)))
                .toList();
    }

    private void noteKubernetes() {
        unused = podsWhere((pod, disk) -> !world.isWanted(pod) && !isMounted(pod));
        lost = podsWhere((pod, disk) -> disk.lostSince != null
                && !disk.lostSince.plus(ModelWorld.REPLACE_AFTER).isAfter(world.now));
    }

    private void noteCluster() {
        handedOver = podsWhere((pod, disk) ->
                disk.node != null && disk.node.status == MemberStatus.MEMBER_STATUS_LEFT && !disk.rescued);
        dispensable = podsWhere((pod, disk) -> !world.paused
                && world.ownersBeside(pod).stream()
                        .allMatch(node -> node.pod.charAt(0) == pod.charAt(0) || world.hasItsData(node)));
        restartable = podsWhere((pod, disk) ->
                world.ownersBeside(pod).stream().allMatch(node -> world.hasItsData(node) && !node.lacksHints));
    }

    @Override
    public void change(Task.OfKubernetes task) throws IOException {
        interlude.happen();
        if (task instanceof Task.CreateAuthority create) {
            require(create.secret().equals(world.authority.ref()));
            assertNoData("a CA is made over data");
            world.authority = new Secret(
                    world.changed(create.secret()), Map.of(Secret.KEY, "key", Secret.CERTIFICATE, "certificate"), "");
        } else if (task instanceof Task.FillSecret fill) {
            require(fill.secret().equals(world.secret.ref()));
            Ref next = world.changed(fill.secret());
            world.secret =
                    new Secret(next, Map.of(Secret.TOKEN, next.version(), Secret.CERTIFICATE, fill.certificate()), "");
        } else if (task instanceof Task.MarkSecret mark) {
            require(mark.secret().equals(world.secret.ref()));
            world.secret = new Secret(world.changed(mark.secret()), world.secret.files(), mark.cluster());
        } else if (task instanceof Task.AddPods add) {
            assertThat(add.set().name() + "-" + (add.replicas() - 1)).isEqualTo(ModelWorld.LAST);
            world.wantsLast = true;
        } else if (task instanceof Task.SetBudget set) {
            require(set.budget().equals(world.budget.ref()));
            world.budget = new Budget(world.changed(set.budget()), set.minAvailable());
        } else if (task instanceof Task.Evict evict) {
            evict(evict.pod());
        } else if (task instanceof Task.DeletePod delete) {
            deletePod(delete.pod());
        } else if (task instanceof Task.MarkClaim mark) {
            touch(mark.claim()).marks = mark.marks();
        } else if (task instanceof Task.EnlargeClaim enlarge) {
            touch(enlarge.claim()).bytes = enlarge.bytes();
        } else {
            deleteClaim(((Task.DeleteClaim) task).claim());
        }
        finish(task);
    }

    private void finish(Task task) throws IOException {
        done.add(task);
        interlude.happen();
        noteKubernetes();
        noteCluster();
    }

    private static void require(boolean precondition) throws Machines.NotYet {
        if (!precondition) {
            throw new Machines.NotYet("refused");
        }
    }

    private void assertNoData(String otherwise) {
        assertThat(podsWhere((pod, disk) -> disk.marks.hasData())).as(otherwise).isEmpty();
    }

    private void evict(Ref pod) throws IOException {
        require(world.pods.containsKey(pod.name())
                && world.pods.get(pod.name()).ref().uid().equals(pod.uid()));
        require(world.evict(pod.name()));
        assertThat(restartable).as("a second node is stopped").contains(pod.name());
    }

    private void deletePod(Ref pod) throws IOException {
        require(world.pods.containsKey(pod.name())
                && world.pods.get(pod.name()).ref().equals(pod));
        boolean counts = world.is(pod.name(), Phase.READY)
                || (world.running(pod.name()) != null
                        && world.disks.get(pod.name()).marks.hasData());
        assertThat(counts).as("a pod that serves is deleted").isFalse();
        world.enter(pod.name(), Phase.TERMINATING);
    }

    private Disk touch(Ref claim) throws IOException {
        Disk disk = world.disks.get(claim.name().substring(Claim.PREFIX.length()));
        require(disk != null && disk.ref.equals(claim));
        disk.ref = world.changed(claim);
        return disk;
    }

    private void deleteClaim(Ref claim) throws IOException {
        touch(claim);
        String pod = claim.name().substring(Claim.PREFIX.length());
        boolean allowed =
                (unused.contains(pod) && handedOver.contains(pod)) || (lost.contains(pod) && dispensable.contains(pod));
        assertThat(allowed)
                .as("a claim is deleted outside the two cases: " + pod)
                .isTrue();
        if (isMounted(pod)) {
            world.pods.remove(pod);
        }
        world.disks.remove(pod);
    }

    @Override
    public void call(Task.OfCluster task) throws IOException {
        interlude.happen();
        if (task instanceof Task.Found found) {
            found(found);
        } else if (task instanceof Task.CreateBucket create) {
            world.buckets.put(create.bucket().name(), 2);
        } else if (task instanceof Task.CreateUser create) {
            world.user = create.user();
        } else if (task instanceof Task.Grant grant) {
            require(world.user != null);
            world.user = world.user.toBuilder()
                    .addAllRights(grant.request().getGrantedRightsList())
                    .build();
        } else if (task instanceof Task.AddToken add) {
            require(world.user != null);
            world.user = world.user.toBuilder()
                    .addTokens(TokenHash.newBuilder().setSha256(add.sha256()))
                    .build();
        }
        if (world.user != null) {
            assertThat(world.user.getTokensList())
                    .as("a revoked token returns")
                    .noneMatch(token -> revoked.contains(token.getSha256()));
        }
        finish(task);
    }

    /** Nodes refuse a second cluster themselves, unless all seeds have lost their disks. */
    private void found(Task.Found task) throws IOException {
        boolean restores = !task.snapshot().isEmpty();
        assertNoData("a cluster is bootstrapped over data");
        assertThat(restoreWasTried && !restores)
                .as("a failed restore becomes an empty cluster")
                .isFalse();
        restoreWasTried |= restores;
        List<String> waiting = ModelWorld.PODS.stream()
                .takeWhile(pod -> world.is(pod, Phase.RUNNING))
                .toList();
        require(world.cluster.isEmpty() && waiting.size() == task.nodes() && (storeWorks || !restores));
        world.cluster = "first";
        waiting.forEach(pod -> world.admit(pod, MemberStatus.MEMBER_STATUS_NORMAL));
        if (restores) {
            world.user = User.newBuilder().setName("shop").build();
        }
    }
}
