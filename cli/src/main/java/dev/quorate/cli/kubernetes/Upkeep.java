package dev.quorate.cli.kubernetes;

import dev.quorate.cli.autoscale.Controller.Event.Kind;
import dev.quorate.cli.autoscale.Journal;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks, asks {@link Agenda}, and has its tasks performed. After any error of Kubernetes or a node, the next step begins with a new look. */
final class Upkeep {
    private final Installation installation;
    private final Site site;
    private final Supplier<Instant> clock;
    private final boolean acts;

    private Recollection memory = Recollection.NONE;
    private @Nullable Agenda latest;
    private volatile boolean ready;

    Upkeep(Installation installation, Site site, Supplier<Instant> clock, boolean acts) {
        this.installation = installation;
        this.site = site;
        this.clock = clock;
        this.acts = acts;
    }

    /** See {@link dev.quorate.cli.autoscale.Caretaker#step}. */
    boolean step(Journal journal) throws InterruptedException {
        journal.beginStep();
        if (!journal.attempt("read the installation", this::look)) {
            return false;
        }
        List<Task> tasks = latest().tasks();
        for (Task task : tasks) {
            if (task instanceof Task.Exit) {
                throw CommandFailure.precondition(
                        task.words(),
                        "if the next start says so too, remove the claims of the cluster that you do not want; their annotation "
                                + Resources.ANNOTATION + "cluster has its id");
            } else if (task instanceof Task.Wait) {
                journal.report(Kind.WAITS, task.words());
            } else if (acts) {
                journal.attempt(task.words(), () -> perform(task, journal));
            } else {
                journal.report(Kind.WOULD, task.words());
            }
        }
        if (tasks.stream().allMatch(task -> task instanceof Task.Wait wait && !wait.delaysReadiness())) {
            ready = true;
            journal.report(Kind.SEES, "all pods serve with these values");
        }
        return !latest().answers().isEmpty() && (memory.configured() || !acts);
    }

    private boolean look() throws IOException, InterruptedException {
        Resources resources = site.resources();
        Answers answers = site.answers(resources);
        Instant now = clock.get();
        memory = memory.after(resources, answers, now);
        latest = new Agenda(installation, resources, answers, memory, now);
        return true;
    }

    private Agenda latest() {
        return Objects.requireNonNull(latest, "a look has succeeded");
    }

    private boolean perform(Task task, Journal journal) throws IOException, InterruptedException {
        // These depend on more than the object that they name, and the tasks before them may have taken long.
        boolean isGrave = task instanceof Task.DeleteClaim
                || task instanceof Task.Evict
                || task instanceof Task.Found
                || task instanceof Task.CreateAuthority;
        if (isGrave && !(look() && latest().tasks().contains(task))) {
            throw new Machines.NotYet("a second look does not confirm it");
        }
        if (task instanceof Task.OfKubernetes change) {
            site.change(change);
            journal.report(Kind.DOES, task.words());
        } else if (task instanceof Task.OfCluster call) {
            // Before the call, since a restore may take hours.
            journal.report(Kind.DOES, task.words());
            site.call(call);
        }
        if (task instanceof Task.Configure) {
            memory = memory.withSettings();
        }
        return true;
    }

    /** Call it before the autoscaler scales a rack up, after a step that has returned true. */
    void prepareOrder(String rack, int total) throws IOException, InterruptedException {
        String returning = latest().returningPods().get(rack);
        if (returning != null) {
            throw new Machines.NotYet(returning + " first starts with a new volume");
        }
        // If this process ended after the order, each new pod would let one more member be evicted.
        site.change(new Restarts(site.resources(), latest().answers()).budgetBefore(rack, total));
    }

    boolean isReady() {
        return ready;
    }
}
