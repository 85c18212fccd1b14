package dev.quorate.benchmarks.scaling;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Recording.Interval;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.terminal.Json;
import java.util.List;

/**
 * What clients saw for some seconds, and what else the nodes did meanwhile.
 *
 * @param copiedBytes traffic of anti-entropy and transfers
 * @param compilerMicros used by the compilers of all nodes. A cold process shows here
 */
record LoadWindow(Interval clients, double seconds, long copiedBytes, long compilerMicros) {
    static LoadWindow sum(List<LoadWindow> windows) {
        return new LoadWindow(
                Interval.sum(windows.stream().map(LoadWindow::clients)),
                windows.stream().mapToDouble(LoadWindow::seconds).sum(),
                windows.stream().mapToLong(LoadWindow::copiedBytes).sum(),
                windows.stream().mapToLong(LoadWindow::compilerMicros).sum());
    }

    /** From the intended start of each operation. */
    double p99Micros() {
        return Latencies.of(clients.response()).p99Micros();
    }

    long answered() {
        return clients.response().getTotalCount();
    }

    double compilerCores() {
        return compilerMicros / 1e6 / seconds;
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("seconds", seconds);
        json.addProperty("operations", answered());
        json.add("responseMicros", Latencies.of(clients.response()).json());
        json.add("failures", Json.numbers(clients.failures()));
        json.addProperty("copiedBytes", copiedBytes);
        json.addProperty("compilerMicros", compilerMicros);
        return json;
    }
}
