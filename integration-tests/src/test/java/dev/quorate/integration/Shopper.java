package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One session in the {@link SessionsShop}, which checks every page that it gets. Used by one thread at a time. */
final class Shopper {
    private static final int FULL_CART = 10;

    private final HttpClient http;
    private final URI shop;
    private final String name;
    private final List<String> cart = new ArrayList<>();
    private final Set<String> allCookies = new LinkedHashSet<>();
    private String cookie = "";
    private int itemsAdded;

    Shopper(HttpClient http, URI shop, String name) {
        this.http = http;
        this.shop = shop;
        this.name = name;
    }

    void logIn() throws IOException, InterruptedException {
        keepCookie(post("/login", "user=" + name));
    }

    void changeCart() throws IOException, InterruptedException {
        if (cart.size() == FULL_CART) {
            keepCookie(post("/empty", ""));
            cart.clear();
        } else {
            String item = "item" + itemsAdded++;
            keepCookie(post("/add", "item=" + item));
            cart.add(item);
        }
        assertThat(send(request("/", cookie), 200).body())
                .contains(
                        "<h1>Cart of " + name + "</h1>",
                        cart.stream()
                                .map(item -> "<li>" + item + "</li>")
                                .collect(Collectors.joining("", "<ul>", "</ul>")));
    }

    void logOut() throws IOException, InterruptedException {
        post("/logout", "");
        assertLoggedOut();
    }

    /** Sends each cookie that the session ever had, although a browser would have dropped them. */
    void assertLoggedOut() throws IOException, InterruptedException {
        for (String former : allCookies) {
            send(request("/", former), 401);
        }
    }

    /** Of the login and the last cart. */
    List<String> keys() {
        return List.of("login/" + cookie.substring(0, cookie.indexOf('.')), "cart/" + cookie);
    }

    /** Whether a put with an unknown outcome made the shop use another key. */
    boolean cartMoved() {
        return allCookies.size() > 1;
    }

    private void keepCookie(HttpResponse<String> response) {
        cookie = HttpCookie.parse(response.headers().firstValue("Set-Cookie").orElseThrow())
                .get(0)
                .getValue();
        allCookies.add(cookie);
    }

    private HttpResponse<String> post(String path, String form) throws IOException, InterruptedException {
        return send(
                request(path, cookie)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)),
                303);
    }

    private HttpRequest.Builder request(String path, String session) {
        return HttpRequest.newBuilder(shop.resolve(path))
                .timeout(Duration.ofMinutes(1))
                .header("Cookie", "session=" + session);
    }

    private HttpResponse<String> send(HttpRequest.Builder request, int status)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s of %s: %s", response.request(), name, response.body())
                .isEqualTo(status);
        return response;
    }
}
