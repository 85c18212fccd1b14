package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.integration.process.Orphans;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** One tab of a headless Chromium, over its DevTools protocol. */
final class Browser implements AutoCloseable, WebSocket.Listener {

    /** Exceptions of scripts, and what the page's policy has blocked. */
    final List<String> errors = new CopyOnWriteArrayList<>();

    private final Process process;
    private final Map<Integer, CompletableFuture<JsonObject>> calls = new ConcurrentHashMap<>();
    private final StringBuilder message = new StringBuilder();
    private WebSocket socket;
    private String session;

    /** Skips the test without Chromium. */
    static Browser start(Path profile) {
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--hide-scrollbars",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
        if (System.getProperty("user.name").equals("root")) {
            command.add("--no-sandbox");
        }
        try {
            return new Browser(
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start(),
                    profile);
        } catch (IOException missing) {
            return abort("chromium is not installed");
        }
    }

    private Browser(Process process, Path profile) {
        this.process = process;
        Orphans.started(process);
        List<String> portAndPath = await("Chromium listens")
                .ignoreException(java.nio.file.NoSuchFileException.class)
                .until(() -> Files.readAllLines(profile.resolve("DevToolsActivePort")), lines -> lines.size() == 2);
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + portAndPath.get(0) + portAndPath.get(1)), this)
                .join();
        JsonElement tab =
                call("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
        session = call("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
                .get("sessionId")
                .getAsString();
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
    }

    void open(String url) {
        call("Page.navigate", Map.of("url", url));
    }

    void show(int width, String colorScheme) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 600, "deviceScaleFactor", 1, "mobile", false));
        call(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colorScheme))));
    }

    String evaluate(String script) {
        JsonObject answer = call("Runtime.evaluate", Map.of("expression", "String(" + script + ")"));
        assertThat(answer.has("exceptionDetails")).as("%s", answer).isFalse();
        return answer.getAsJsonObject("result").get("value").getAsString();
    }

    void press(String key, int code, String text) {
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "windowsVirtualKeyCode", code, "text", text));
        }
    }

    void screenshot(Path file) throws IOException {
        Map<String, Integer> clip = Map.of(
                "x",
                0,
                "y",
                0,
                "scale",
                1,
                "width",
                Integer.parseInt(evaluate("innerWidth")),
                "height",
                Integer.parseInt(evaluate("document.documentElement.scrollHeight")));
        JsonObject shot = call("Page.captureScreenshot", Map.of("clip", clip, "captureBeyondViewport", true));
        Files.write(file, Base64.getDecoder().decode(shot.get("data").getAsString()));
    }

    private synchronized JsonObject call(String method, Map<String, ?> parameters) {
        int id = calls.size() + 1;
        CompletableFuture<JsonObject> answered = new CompletableFuture<>();
        calls.put(id, answered);
        JsonObject request = new Gson()
                .toJsonTree(Map.of("id", id, "method", method, "params", parameters))
                .getAsJsonObject();
        if (session != null) {
            request.addProperty("sessionId", session);
        }
        socket.sendText(request.toString(), true).join();
        JsonObject answer =
                answered.orTimeout(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
        assertThat(answer.has("result")).as("%s: %s", method, answer).isTrue();
        return answer.getAsJsonObject("result");
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
        message.append(part);
        if (last) {
            JsonObject json = JsonParser.parseString(message.toString()).getAsJsonObject();
            message.setLength(0);
            if (json.has("id")) {
                calls.get(json.get("id").getAsInt()).complete(json);
            } else if (json.get("method").getAsString().matches("Runtime.exceptionThrown|Log.entryAdded")) {
                errors.add(json.toString());
            }
        }
        from.request(1);
        return null;
    }

    /** Its helpers too, or they would write into the profile while that is deleted. */
    @Override
    public void close() {
        List<ProcessHandle> helpers = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        helpers.forEach(ProcessHandle::destroyForcibly);
        await().until(() ->
                helpers.stream().allMatch(helper -> helper.info().command().isEmpty()));
    }
}
