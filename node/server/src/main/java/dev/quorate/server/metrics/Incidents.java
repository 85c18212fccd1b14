package dev.quorate.server.metrics;

import dev.quorate.core.runtime.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What went wrong on this node lately, from the counters that grow only then. Confined to the event loop. */
public final class Incidents {
    /** An incident is forgotten when its counter has rested for this long. */
    static final Duration REMEMBERED = Duration.ofMinutes(15);

    private static final String READ_LOG = "Report this, with the errors in the node's log.";

    /** The events, each with its counter and the next step. */
    public enum IncidentKind {
        UNAVAILABLE(
                "client_unavailable_total",
                "Operations failed, because too few replicas answered in time.",
                "kvctl cluster status"),
        OVERLOADED(
                "client_overloaded_total",
                "Operations were refused, because a node or a key was overloaded.",
                "kvctl key hot"),
        SLOW(
                "client_slow_total",
                "Operations were slow. The node's log names the replicas that they waited for.",
                "kvctl key hot"),
        SIBLINGS(
                "siblings_refused_total",
                "Writes were refused, because a key has too many siblings.",
                "kvctl key resolve KEY"),
        DISCONNECTED(
                "clients_disconnected_total",
                "Clients were disconnected, because they did not read their answers or sent too much.",
                "kvctl top"),
        PEER_LOST("peer_links_lost_total", "Connections to other nodes were lost.", "kvctl cluster status --views"),
        HINTS_DROPPED(
                "hints_dropped_total",
                "Hints were dropped, because there were too many or the disk was full.",
                "kvctl repair start"),
        DAMAGE_READ("records_damaged_total", "Reads found damaged records. Check the disk.", "kvctl repair status"),
        DAMAGE_FOUND(
                "scrub_records_damaged_total",
                "The regular check of the data found damaged records. Check the disk.",
                "kvctl repair status"),
        DAMAGED_FILE(
                "storage_runs_damaged_total",
                "A file with records was damaged. Check the disk.",
                "kvctl repair status"),
        DAMAGED_TABLE(
                "tables_rebuilt_total",
                "A table of the data file was damaged, and was rebuilt. Check the disk.",
                "kvctl repair status"),
        DENIED("access_denied_total", "Operations were refused, because their user lacks a right.", "kvctl user ls"),
        STRANGERS(
                "access_unknown_total", "Calls were refused, because they had no valid credentials.", "kvctl user ls"),
        HANDSHAKES(
                "tls_connections_refused_total",
                "Connections were refused, because they did not use TLS or had a wrong certificate.",
                "kvctl cluster status"),
        TIME_MOVED(
                "clock_moves_total",
                "The cluster's time has jumped, as after a suspend or when most clocks are set. The node's log says how far.",
                "kvctl cluster status --wide"),
        DOT_CONFLICT(
                "dot_conflict_total",
                "Two values had the same version. A node may have started from a copy of a data directory.",
                READ_LOG),
        DEFECT("defects_total", "Operations failed because of a bug in Quorate.", READ_LOG);

        final String counter;
        public final String text;
        public final String next;

        IncidentKind(String counter, String text, String next) {
            this.counter = counter;
            this.text = text;
            this.next = next;
        }
    }

    /** @param count since the counter last rested */
    public record Incident(IncidentKind kind, long count, Duration ago) {}

    private record Episode(long countBefore, long count, long lastNanos) {}

    private final NodeMetrics metrics;
    private final Clock clock;
    private final Map<IncidentKind, Episode> episodes = new EnumMap<>(IncidentKind.class);

    Incidents(NodeMetrics metrics, Clock clock) {
        this.metrics = metrics;
        this.clock = clock;
    }

    void look() {
        long nowNanos = clock.nanos();
        for (IncidentKind kind : IncidentKind.values()) {
            long count = metrics.value(kind.counter);
            Episode last = episodes.get(kind);
            if (last == null ? count > 0 : count > last.count) {
                long before = last == null ? 0 : isOver(last) ? last.count : last.countBefore;
                episodes.put(kind, new Episode(before, count, nowNanos));
            }
        }
    }

    private boolean isOver(Episode episode) {
        return clock.nanos() - episode.lastNanos > REMEMBERED.toNanos();
    }

    public List<Incident> recent() {
        return episodes.entrySet().stream()
                .filter(entry -> !isOver(entry.getValue()))
                .map(entry -> new Incident(
                        entry.getKey(),
                        entry.getValue().count - entry.getValue().countBefore,
                        Duration.ofNanos(clock.nanos() - entry.getValue().lastNanos)))
                .toList();
    }
}
