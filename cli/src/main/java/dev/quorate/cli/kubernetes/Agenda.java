package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Answers.Catalog;
import dev.quorate.cli.kubernetes.Resources.Secret;
import dev.quorate.proto.admin.v1.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the controller does after one look: a pure function. No task relies on the success of another one of the same look, so the controller may end, or fail,
 * between any two.
 */
record Agenda(Installation installation, Resources resources, Answers answers, Recollection memory, Instant now) {
    List<Task> tasks() {
        List<String> clusters = clusters();
        if (clusters.size() > 1) {
            return List.of(new Task.Exit(
                    "the cluster has been replaced by another: the nodes, the claims and this process know the ids "
                            + String.join(" and ", clusters)));
        }
        Bootstrap bootstrap = new Bootstrap(installation, resources, answers);
        if (resources.authority().file(Secret.KEY).isEmpty()) {
            return List.of(bootstrap.authority());
        }
        List<Task> tasks = new ArrayList<>();
        Restarts restarts = new Restarts(resources, answers);
        // Pods come only when the budget counts them.
        restarts.budget(installation.leastNodes()).ifPresentOrElse(tasks::add, () -> tasks.addAll(bootstrap.pods()));
        Claims claims = new Claims(resources, answers);
        tasks.addAll(claims.marks());
        boolean settled = tasks.stream().allMatch(Task.Wait.class::isInstance);
        if (settled) {
            tasks.addAll(new ClaimRemoval(resources, answers, memory, now).tasks());
        }
        tasks.addAll(claims.podsWithoutOne());
        resources
                .wantedPods()
                .forEach(pod -> resources.whyUnready(pod).ifPresent(why -> tasks.add(new Task.Wait(why))));
        if (!resources.areOf(installation)) {
            tasks.add(new Task.Wait("the StatefulSets are being changed, or have other values than this controller"));
            return tasks;
        }
        tasks.addAll(restarts.ofPodsThatCannotStart());
        if (settled) {
            tasks.addAll(claims.enlargements(installation.volumes().leastBytes()));
            tasks.addAll(answers.isEmpty() ? bootstrap.cluster() : restarts.next());
        }
        if (!answers.isEmpty()) {
            tasks.addAll(new Declarations(installation, resources, answers).tasks(memory.configured()));
        }
        return tasks;
    }

    private List<String> clusters() {
        Stream<String> seen = Stream.concat(
                resources.claims().stream().map(claim -> claim.marks().cluster()),
                answers.byPod().values().stream().map(answer -> answer.view().getClusterId()));
        return Stream.concat(Stream.of(memory.cluster()), seen)
                .filter(id -> !id.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    /** By rack, the pod that is about to return with a new volume. The cluster would ask for an additional one, since it knows nothing of that. */
    Map<String, String> returningPods() {
        Map<String, String> returning = new TreeMap<>();
        Catalog catalog = answers.catalog();
        if (catalog != null && catalog.replaceAfter().isZero()) {
            return returning;
        }
        for (Member owner : answers.owners()) {
            String pod = Answers.podOf(owner);
            boolean lost = resources
                    .claimOf(pod)
                    .filter(claim ->
                            !claim.lostMachine().isEmpty() && !claim.marks().rescued())
                    .isPresent();
            if (lost || !resources.hasData(pod)) {
                resources.setOf(pod).ifPresent(set -> returning.put(set.rack().name(), pod));
            }
        }
        return returning;
    }
}
