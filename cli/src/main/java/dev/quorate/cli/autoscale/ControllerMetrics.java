package dev.quorate.cli.autoscale;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The numbers of one controller, for Prometheus. The controller writes them, and the threads of the HTTP server read them. */
final class ControllerMetrics {
    private static final int MOST_SCRAPERS = 16;

    private final AtomicLong machines = new AtomicLong();
    private final AtomicLong lastLookSeconds = new AtomicLong();
    private final AtomicLong failedMachines = new AtomicLong();
    private final AtomicLong keptMachines = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();

    void looked(int listed, Instant now) {
        machines.set(listed);
        lastLookSeconds.set(now.getEpochSecond());
    }

    void keeps(int count) {
        keptMachines.set(count);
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
                        "machines_kept",
                        "gauge",
                        "Machines of replaced nodes that may have the only copy of writes",
                        keptMachines)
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

    static void addReadiness(HttpServer server, BooleanSupplier isReady) {
        server.createContext("/readyz", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(isReady.getAsBoolean() ? 200 : 503, -1);
            }
        });
    }

    /** Serves {@code /metrics} until the server is stopped. */
    HttpServer serve(InetSocketAddress address) throws IOException {
        // A silent client would keep its thread for ever.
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
        // Beyond that many requests the server closes the connection.
        server.setExecutor(new ThreadPoolExecutor(0, MOST_SCRAPERS, 1, TimeUnit.SECONDS, new SynchronousQueue<>()));
        server.start();
        return server;
    }
}
