package dev.quorate.cli.key;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Remembers the descendants of a process, because they cannot be found once their parent has ended. Thread-safe. */
final class ProcessTree {
    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    synchronized void addWithDescendants(ProcessHandle parent) {
        members.removeIf(member -> !member.isAlive());
        if (parent.isAlive()) {
            members.add(parent);
            parent.descendants().forEach(members::add);
        }
    }

    /** @param grace the time between SIGTERM and SIGKILL */
    synchronized void stop(Duration grace) {
        addNewDescendants();
        members.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(members.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        addNewDescendants();
        members.forEach(ProcessHandle::destroyForcibly);
    }

    private void addNewDescendants() {
        List<ProcessHandle> roots = members.stream()
                .filter(member -> member.parent().filter(members::contains).isEmpty())
                .toList();
        roots.forEach(this::addWithDescendants);
    }
}
