package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Repetitions;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One session in the {@link SessionsShop}, which checks every page that it gets. Used by one thread at a time. */
final class Shopper {
    private static final Pattern ORDER = Pattern.compile("<li>(.*)");
    private static final Pattern MORE = Pattern.compile("href=\"(\\?cursor=[^\"]+)\"");
    private static final int FULL_CART = 10;
    private static final int UNAVAILABLE = 503;
    private static final Pattern ITEM = Pattern.compile("<li>(.*?)</li>");

    private final HttpClient http;
    private final URI shop;
    private final String name;
    private final Set<String> cart = new HashSet<>();
    private final Set<String> addedRepeatedly = new HashSet<>();
    private String cookie = "";
    private int itemsAdded;
    private boolean askedAgain;

    Shopper(HttpClient http, URI shop, String name) {
        this.http = http;
        this.shop = shop;
        this.name = name;
    }

    /** A login that the shop has failed may still take effect after the logout. So a session is used only if its first request has succeeded. */
    void logIn() {
        HttpResponse<String> response;
        do {
            response = post("/login", "user=" + name);
        } while (askedAgain);
        cookie = HttpCookie.parse(response.headers().firstValue("Set-Cookie").orElseThrow())
                .get(0)
                .getValue();
    }

    /** Returns whether the change is judged exactly, which an add is not if the shopper had to ask for it again. */
    boolean changeCart() {
        int repeatedBefore = repeatedAdds();
        if (cart.size() == FULL_CART) {
            post("/empty", "");
            cart.clear();
        } else {
            String item = "item" + itemsAdded++;
            post("/add", "item=" + item);
            if (askedAgain) {
                addedRepeatedly.add(item);
            }
            cart.add(item);
        }
        String page = send(request("/"), 200).body();
        assertThat(page).contains("<h1>Cart of " + name + "</h1>");
        assertIsTheCart(ITEM.matcher(page).results().map(item -> item.group(1)).toList());
        return repeatedAdds() == repeatedBefore;
    }

    /** An add that the shop has failed has an unknown outcome, and may take effect at any time. Only such an item may show after its removal. */
    void assertIsTheCart(List<String> items) {
        assertThat(items)
                .as("the cart of %s, with repeated adds of %s", name, addedRepeatedly)
                .filteredOn(item -> cart.contains(item) || !addedRepeatedly.contains(item))
                .containsExactlyInAnyOrderElementsOf(cart);
    }

    /** Sends the same form twice, with a new item in the cart in between. Returns the items of the order. */
    Set<String> checkOutTwice() {
        Set<String> ordered = Set.copyOf(cart);
        post("/checkout", "order=1");
        cart.clear();
        changeCart();
        post("/checkout", "order=1");
        changeCart();
        return ordered;
    }

    /** Buys one item, with an empty cart. */
    void order(String number, String item) {
        post("/add", "item=" + item);
        post("/checkout", "order=" + number);
    }

    void ship(String key) {
        post("/ship", "order=" + key);
    }

    /** The orders on all pages of a list. */
    List<String> ordersAt(String path) {
        List<String> orders = new ArrayList<>();
        for (String query = ""; query != null; ) {
            String page = send(request(path + query), 200).body();
            ORDER.matcher(page).results().forEach(order -> orders.add(order.group(1)));
            Matcher more = MORE.matcher(page);
            query = more.find() ? more.group(1) : null;
        }
        return orders;
    }

    void logOut() {
        post("/logout", "");
        cart.clear();
        assertLoggedOut();
    }

    /** Sends the cookie, although a browser would have dropped it. */
    void assertLoggedOut() {
        send(request("/"), 401);
    }

    /** Of the login and of the cart, in their buckets. */
    String key() {
        return cookie;
    }

    int repeatedAdds() {
        return addedRepeatedly.size();
    }

    private HttpResponse<String> post(String path, String form) {
        return send(
                request(path)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)),
                303);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(shop.resolve(path))
                .timeout(Patience.LIMIT)
                .header("Cookie", "session=" + cookie);
    }

    /** Asks again, at most three times, if the shop says that the store is unavailable, or gunicorn closes a connection whose request came late. Both happen on a busy machine. */
    private HttpResponse<String> send(HttpRequest.Builder request, int status) {
        Repetitions repetitions = new Repetitions("a page of " + name);
        HttpResponse<String> response = answerTo(request.build(), repetitions);
        askedAgain = repetitions.count() > 0;
        assertThat(response.statusCode())
                .as("%s of %s: %s", response.request(), name, response.body())
                .isEqualTo(status);
        return response;
    }

    private HttpResponse<String> answerTo(HttpRequest request, Repetitions repetitions) {
        while (true) {
            try {
                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != UNAVAILABLE) {
                    return response;
                }
                repetitions.after(response);
            } catch (IOException closed) {
                repetitions.after(closed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(interrupted);
            }
        }
    }
}
