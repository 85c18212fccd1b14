package dev.quorate.server.metrics;

/**
 * An answer of the monitoring port.
 *
 * @param policy its Content-Security-Policy
 */
public record HttpAnswer(int status, String contentType, String policy, String body) {
    static final String OWN_ORIGIN_ONLY = "default-src 'self'; frame-ancestors 'none'";

    static HttpAnswer text(int status, String body) {
        return new HttpAnswer(status, "text/plain; charset=utf-8", OWN_ORIGIN_ONLY, body);
    }

    public static HttpAnswer probe(boolean good) {
        return good ? text(200, "ok\n") : text(503, "not ready\n");
    }

    public static HttpAnswer metrics(String text) {
        return new HttpAnswer(200, "text/plain; version=0.0.4; charset=utf-8", OWN_ORIGIN_ONLY, text);
    }

    public static HttpAnswer json(String json) {
        return new HttpAnswer(200, "application/json", OWN_ORIGIN_ONLY, json);
    }
}
