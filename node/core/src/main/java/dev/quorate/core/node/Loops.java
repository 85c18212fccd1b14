package dev.quorate.core.node;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Watched;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The way from one event loop of a node to all of them. Tasks for one loop run there in the order in which they were sent, and may carry only values that never
 * change (rules.md C8). A task for the own loop is a plain call. Confined to the own loop.
 */
public final class Loops {
    /** The loop that also runs what concerns the whole node. */
    public static final int FIRST = 0;

    /** Requests that may wait for one loop to begin them, however many may be under way. Other tasks need no limit: their senders wait for each answer, or send only changes. */
    static final int MAX_WAITING = 16_384;

    /** A request counts once more for each KiB of its values, so at most 16 MiB wait for one loop. */
    private static final int BYTES_OF_A_REQUEST = 1024;

    /** A loop confirms requests in such steps, so that the limit costs next to nothing. */
    private static final int CONFIRMED_AT_ONCE = 256;

    private final int own;
    private final List<EventLoop> loops;
    private final int[] unconfirmed;
    // Of those, the ones for which no confirmation has been asked.
    private final int[] unasked;

    public Loops(int own, List<EventLoop> loops) {
        this.own = own;
        this.loops = List.copyOf(loops);
        this.unconfirmed = new int[loops.size()];
        this.unasked = new int[loops.size()];
    }

    public int count() {
        return loops.size();
    }

    public void send(int to, Runnable task) {
        pass(own, to, task);
    }

    /** Sends the request of a client or peer; returns false if too many requests or bytes wait for that loop. */
    public boolean offer(int to, long valueBytes, Runnable request) {
        if (unconfirmed[to] >= MAX_WAITING) {
            return false;
        }
        int weight = 1 + (int) (valueBytes / BYTES_OF_A_REQUEST);
        unconfirmed[to] += weight;
        unasked[to] += weight;
        if (unasked[to] >= CONFIRMED_AT_ONCE) {
            int asked = unasked[to];
            unasked[to] = 0;
            send(to, back(to, () -> unconfirmed[to] -= asked));
        }
        send(to, request);
        return true;
    }

    /** A callback that the loop {@code from} may call, and that runs on the own one. */
    public Runnable back(int from, Runnable callback) {
        return () -> pass(from, own, callback);
    }

    public <T> Consumer<T> answerFrom(int from, Consumer<T> callback) {
        return value -> pass(from, own, () -> callback.accept(value));
    }

    /** Runs the question on each loop, with its number; {@code then} receives the answers in the order of the loops. */
    public <T> void ask(IntFunction<T> question, Consumer<List<T>> then) {
        SortedMap<Integer, T> answers = new TreeMap<>();
        for (int each = 0; each < loops.size(); each++) {
            int loop = each;
            Consumer<T> answer = answerFrom(loop, value -> {
                answers.put(loop, value);
                if (answers.size() == loops.size()) {
                    then.accept(List.copyOf(answers.values()));
                }
            });
            send(loop, () -> answer.accept(question.apply(loop)));
        }
    }

    /** Does the work on that loop; the result completes on the own one. */
    public <T> CompletionStage<T> call(int to, Supplier<CompletionStage<T>> work) {
        if (to == own) {
            return work.get();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        send(to, completing(to, work, result));
        return result;
    }

    /** A task for that loop that does the work, and completes {@code result} on the own one. */
    public <T> Runnable completing(int there, Supplier<CompletionStage<T>> work, CompletableFuture<T> result) {
        return () -> Watched.whenComplete(
                work.get(),
                loops.get(there),
                (value, failure) -> pass(there, own, () -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
    }

    private void pass(int from, int to, Runnable task) {
        if (from == to) {
            task.run();
        } else {
            // Tasks from one loop to another keep their order (rules.md C8).
            loops.get(to).execute(task);
        }
    }
}
