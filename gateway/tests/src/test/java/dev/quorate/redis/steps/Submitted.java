package dev.quorate.redis.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.Wire;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A command or transaction that a test has given to the steps, with all its tasks at once. */
final class Submitted {
    private final Job job;
    private final Outcome[] outcomes;
    private int ended;
    private String reply;
    boolean gone;

    Submitted(Job job, Consumer<String> answered) {
        this.job = job;
        this.outcomes = new Outcome[job.tasks()];
        IntStream.range(0, job.tasks())
                .forEach(task -> job.start(task, new Caller() {
                    @Override
                    public boolean isGone() {
                        return gone;
                    }

                    @Override
                    public void ended(Outcome outcome) {
                        assertThat(outcomes[task]).as("an earlier outcome").isNull();
                        outcomes[task] = outcome;
                        if (++ended == outcomes.length) {
                            reply = Wire.shown(answer());
                            answered.accept(reply);
                        }
                    }
                }));
    }

    /** Several commands, with semicolons between them, are a transaction. */
    static Plan plan(String line) {
        List<Plan> plans = Stream.of(line.split("; "))
                .map(Wire::request)
                .map(request -> Command.of(request).plan(request))
                .toList();
        return plans.size() == 1 ? plans.get(0) : Plan.transaction(plans);
    }

    /** Null until it has ended. */
    String reply() {
        return reply;
    }

    private Reply answer() {
        try {
            return job.answer(List.of(outcomes));
        } catch (Refusal refusal) {
            return refusal.reply();
        }
    }
}
