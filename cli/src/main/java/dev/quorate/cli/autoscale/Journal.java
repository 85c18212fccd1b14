package dev.quorate.cli.autoscale;

import dev.quorate.certificates.PemException;
import dev.quorate.cli.autoscale.Controller.Event;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The log of a loop that polls. It leaves out what the step before has said too. */
public final class Journal {
    private final Consumer<Event> log;
    private final Runnable onError;

    private Set<Event> former = Set.of();
    private Set<Event> events = new HashSet<>();

    public Journal(Consumer<Event> log, Runnable onError) {
        this.log = log;
        this.onError = onError;
    }

    public void beginStep() {
        former = events;
        events = new HashSet<>();
    }

    /** In this step. */
    boolean hasFailed() {
        return events.stream().anyMatch(event -> event.kind() == Event.Kind.FAILS);
    }

    public interface Attempt {
        boolean make() throws IOException, InterruptedException;
    }

    /** Logs a failure, and then returns false. */
    public boolean attempt(String what, Attempt attempt) throws InterruptedException {
        try {
            return attempt.make();
        } catch (Machines.NotYet later) {
            report(Event.Kind.WAITS, "cannot " + what + " yet: " + later.getMessage());
        } catch (CommandFailure failure) {
            if (failure.text().contains("[PLAN_STALE]")) {
                report(Event.Kind.WAITS, "cannot " + what + " yet: the ring has changed since the plan");
            } else {
                error(what, failure.text() + (failure.nextStep() == null ? "" : "; next: " + failure.nextStep()));
            }
        } catch (PemException e) {
            error(what, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            error(what, e.toString());
        }
        return false;
    }

    private void error(String what, String cause) {
        onError.run();
        report(Event.Kind.FAILS, "cannot " + what + ": " + cause);
    }

    public void report(Event.Kind kind, String text) {
        Event event = new Event(kind, text);
        if (events.add(event) && !former.contains(event)) {
            log.accept(event);
        }
    }
}
