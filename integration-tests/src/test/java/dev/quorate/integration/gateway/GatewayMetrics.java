package dev.quorate.integration.gateway;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a gateway serves at the address of {@code --metrics}. */
public record GatewayMetrics(URI url) {
    private static final Pattern REFUSALS = Pattern.compile("refusals_total\\{kind=\"(\\w+)\"} (\\d+)");

    public boolean isServing() {
        return passes("/servingz", "serving");
    }

    public boolean isReady() {
        return passes("/readyz", "ready");
    }

    private boolean passes(String path, String answer) {
        try {
            return fetch(path).startsWith(answer);
        } catch (IOException refused) {
            return false;
        }
    }

    /** Of a metric without labels. */
    public long value(String name) {
        return Long.parseLong(Pattern.compile("(?m)^quorate_(?:redis|dynamodb)_" + name + " (\\d+)$")
                .matcher(text())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    /** By kind, since the process has started. */
    public Map<String, Long> refusals() {
        return REFUSALS.matcher(text())
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> Long.valueOf(found.group(2))));
    }

    /** The gateway closes a connection whose request comes late, as it may on a busy machine. */
    private String text() {
        return await("the gateway's metrics")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> fetch("/metrics"), Objects::nonNull);
    }

    private String fetch(String path) throws IOException {
        try (InputStream body = url.resolve(path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
