package dev.quorate.cli.autoscale;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** The numbers of one controller, for Prometheus. The controller writes them, and the thread of the HTTP server reads them. */
final class ControllerMetrics {
    private final AtomicLong machines = new AtomicLong();
    private final AtomicLong lastLookSeconds = new AtomicLong();
    private final AtomicLong failedMachines = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();

    void looked(int listed, Instant now) {
        machines.set(listed);
        lastLookSeconds.set(now.getEpochSecond());
    }

    void failed(int count) {
        failedMachines.addAndGet(count);
    }

    void error() {
        errors.incrementAndGet();
    }

    String page() {
        return metric("machines", "gauge", "Machines that the provider listed last", machines)
                + metric(
                        "machines_failed_total",
                        "counter",
                        "Machines given up because their node did not join",
                        failedMachines)
                + metric("autoscale_errors_total", "counter", "Failed calls to nodes or to the provider", errors)
                + metric(
                        "autoscale_last_look_seconds",
                        "gauge",
                        "Unix time at which provider and cluster last answered",
                        lastLookSeconds);
    }

    private static String metric(String name, String type, String help, AtomicLong value) {
        String full = "quorate_" + name;
        return "# HELP " + full + " " + help + "\n# TYPE " + full + " " + type + "\n" + full + " " + value + "\n";
    }

    /** Serves {@code /metrics} until the server is stopped. */
    HttpServer serve(InetSocketAddress address) throws IOException {
        // The server has one thread, which a silent client would keep for ever.
        System.setProperty("sun.net.httpserver.maxReqTime", "5");
        System.setProperty("sun.net.httpserver.maxRspTime", "5");
        HttpServer server = HttpServer.create(address, 0);
        server.createContext("/metrics", exchange -> {
            try (exchange) {
                byte[] page = page().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
        server.start();
        return server;
    }
}
