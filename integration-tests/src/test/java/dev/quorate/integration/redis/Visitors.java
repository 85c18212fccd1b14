package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Users of the {@link WaitingRoom}, who visit it side by side, in phases. Each logs in and draws a ticket, and every second one logs out. A page
 * that fails is asked for again, as a user would, but no page may be wrong about who is logged in.
 */
final class Visitors implements AutoCloseable {
    private static final int AT_ONCE = 4;
    private static final int VISITS_PER_PHASE = 20;
    private static final int MOST_VISITS_DURING_CHANGE = 24;
    /** Django accepts any secret that the cookie and the header agree on. */
    private static final String CSRF_SECRET = "x".repeat(32);

    private static final Pattern SESSION = Pattern.compile("sessionid=\\w+");
    private static final Pattern TICKET = Pattern.compile("ticket is number (\\d+)");

    private final URI site;
    private final Budget budget = new Budget("visitors");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    private final List<Future<Void>> running = new ArrayList<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private final Semaphore admitted = new Semaphore(0);
    private final AtomicInteger failedPages = new AtomicInteger();
    private final Map<String, String> namesByCookie = new ConcurrentHashMap<>();
    private final Set<String> endedCookies = ConcurrentHashMap.newKeySet();
    private final Set<String> tickets = ConcurrentHashMap.newKeySet();

    Visitors(URI site) {
        this.site = site;
        for (int i = 0; i < AT_ONCE; i++) {
            running.add(threads.submit(() -> {
                while (true) {
                    admitted.acquire();
                    visit(begun.incrementAndGet());
                    ended.incrementAndGet();
                }
            }));
        }
    }

    interface Change {
        void make() throws IOException, InterruptedException;
    }

    /** Makes the change in the midst of visits, waits for some more, and then tries every cookie that there has been. */
    void visitWhile(String phase, Change change) throws IOException, InterruptedException, ExecutionException {
        budget.fault(phase);
        int before = ended.get();
        admitted.release(MOST_VISITS_DURING_CHANGE);
        awaitEnded(before + 1, phase);
        change.make();
        int left = admitted.drainPermits();
        admitted.release(VISITS_PER_PHASE);
        awaitEnded(before + MOST_VISITS_DURING_CHANGE - left + VISITS_PER_PHASE, phase);
        checkAllCookies();
        budget.check();
    }

    private void awaitEnded(int visits, String phase) throws InterruptedException, ExecutionException {
        await("visits while " + phase)
                .until(() -> ended.get() >= visits || running.stream().anyMatch(Future::isDone));
        for (Future<Void> thread : running) {
            if (thread.isDone()) {
                thread.get();
            }
        }
    }

    String summary() {
        return "%d users stayed, %d logged out, %d tickets, %d pages repeated"
                .formatted(namesByCookie.size(), endedCookies.size(), tickets.size(), failedPages.get());
    }

    private void checkAllCookies() throws IOException, InterruptedException {
        for (Map.Entry<String, String> user : Map.copyOf(namesByCookie).entrySet()) {
            assertGreeted(page("/", user.getKey(), null), user.getValue());
        }
        for (String cookie : List.copyOf(endedCookies)) {
            assertLoggedOut(cookie);
        }
    }

    private void visit(int number) throws IOException, InterruptedException {
        String name = "user" + number;
        Matcher session = SESSION.matcher(page("/login", "", "name=" + name)
                .headers()
                .allValues("Set-Cookie")
                .toString());
        assertThat(session.find()).as("the login sets a cookie").isTrue();
        String cookie = session.group();

        HttpResponse<String> drawn = page("/draw", cookie, "");
        assertGreeted(drawn, name);
        String ticket =
                TICKET.matcher(drawn.body()).results().findFirst().orElseThrow().group(1);
        assertThat(tickets.add(ticket)).as("the ticket %s is new", ticket).isTrue();

        if (number % 2 == 0) {
            namesByCookie.put(cookie, name);
        } else {
            assertThat(page("/logout", cookie, "").statusCode()).isEqualTo(302);
            assertLoggedOut(cookie);
            endedCookies.add(cookie);
        }
    }

    private static void assertGreeted(HttpResponse<String> page, String name) {
        assertThat(page.body()).as("the page of a user who has not logged out").contains("Hello, " + name + "!");
    }

    private void assertLoggedOut(String cookie) throws IOException, InterruptedException {
        assertThat(page("/", cookie, null).body())
                .as("the page for a cookie after its logout")
                .contains("Log in")
                .doesNotContain("Hello");
    }

    /** @param form null for a GET */
    private HttpResponse<String> page(String path, String cookie, String form)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(site.resolve(path))
                .timeout(Patience.LIMIT)
                .header("Cookie", "csrftoken=" + CSRF_SECRET + "; " + cookie)
                .header("X-CSRFToken", CSRF_SECRET);
        if (form != null) {
            request.header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form));
        }
        Repetitions repetitions = new Repetitions("the page " + path);
        while (true) {
            Object failure;
            try {
                HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() < 500) {
                    return answer;
                }
                failure = answer;
            } catch (IOException closed) {
                // Gunicorn closes a connection whose request comes late.
                failure = closed;
            }
            failedPages.incrementAndGet();
            budget.charge(Thread.currentThread().getName(), failure);
            repetitions.after(failure);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
