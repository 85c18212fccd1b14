package dev.quorate.integration.examples;

import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Users who shop without a pause. Half of them log out and in again every few pages; the others keep one session through all faults. */
final class Shoppers implements AutoCloseable {
    private static final int USERS = 24;
    private static final int CHANGES_OF_A_SHORT_SESSION = 4;

    /** So many changes include a whole short session, from login to logout, wherever the count begins. */
    private static final int CHANGES_OF_A_PHASE = 3 * CHANGES_OF_A_SHORT_SESSION;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final ExecutorService threads = Executors.newFixedThreadPool(USERS);
    private final List<Future<?>> users = new ArrayList<>();
    private final AtomicIntegerArray changes = new AtomicIntegerArray(USERS);
    private final Queue<Shopper> loggedOut = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    Shoppers(URI shop) {
        IntStream.range(0, USERS)
                .forEach(user -> users.add(threads.submit(() -> {
                    while (!stopping) {
                        visit(shop, user);
                    }
                    return user;
                })));
    }

    private void visit(URI shop, int user) {
        Shopper shopper = new Shopper(http, shop, "user" + user);
        shopper.logIn();
        boolean stays = user % 2 == 0;
        for (int made = 0; !stopping && (stays || made < CHANGES_OF_A_SHORT_SESSION); made++) {
            if (shopper.changeCart()) {
                changes.incrementAndGet(user);
            }
        }
        shopper.logOut();
        loggedOut.add(shopper);
    }

    /** Waits until every user has made a number of changes that are judged exactly, from now on. */
    void shopWhile(String phase) {
        int[] before = IntStream.range(0, USERS).map(changes::get).toArray();
        shopUntil(
                "every user has shopped while " + phase,
                () -> IntStream.range(0, USERS)
                        .allMatch(user -> changes.get(user) >= before[user] + CHANGES_OF_A_PHASE));
    }

    /** Fails as soon as a user gets a wrong page. */
    void shopUntil(String description, Callable<Boolean> condition) {
        await(description).pollInterval(Duration.ofMillis(100)).until(() -> {
            for (Future<?> user : users) {
                if (user.isDone()) {
                    user.get();
                }
            }
            return condition.call();
        });
    }

    /** Returns all sessions that there were. */
    List<Shopper> logAllOut() throws InterruptedException, ExecutionException {
        stopping = true;
        for (Future<?> user : users) {
            user.get();
        }
        return List.copyOf(loggedOut);
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
    }
}
