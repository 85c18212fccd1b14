package dev.quorate.core.replica;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerRequest.WakeUp;
import dev.quorate.core.replica.WakeUpNotes.WakeUpNote;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.ChangeTable.LogEntry;
import java.time.Duration;
import java.util.List;

/** Wakes the nodes whose calls wait for a change of one shard, at most once for each page that they have asked for (changes.md X18). Confined to the event loop. */
final class WakeUps {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeContext node;
    private final OwnNode own;
    private final WakeUpNotes notes;
    private final Metrics.Counter sent;
    private final Metrics.Counter refused;

    WakeUps(NodeContext node, OwnNode own) {
        this.node = node;
        this.own = own;
        this.notes = new WakeUpNotes(node.clock());
        this.sent = node.metrics().counter("changes_wake_ups_total", "Wake-ups sent to waiting calls of change feeds");
        this.refused =
                node.metrics().counter("changes_notes_refused_total", "Requests for a wake-up refused: too many");
        node.metrics().gauge("changes_notes", "Requests for a wake-up that wait for a change", notes::size);
    }

    /** Returns false if there is no room for the note. */
    boolean note(NodeId waiting, ChangeFilter filter) {
        boolean noted = notes.add(new WakeUpNote(waiting, filter));
        refused.add(noted ? 0 : 1);
        return noted;
    }

    /** The batch of the entry is not committed yet. By the end of its sync, the other owners usually have the write too, so that one event stands for all. */
    void logged(LogEntry entry) {
        List<WakeUpNote> due = notes.take(entry);
        if (!due.isEmpty()) {
            node.loop()
                    .execute(() -> Watched.whenComplete(
                            node.storage().barrier(),
                            node.loop(),
                            (durable, failure) -> due.forEach(note -> send(note, entry.stamp()))));
        }
    }

    /** A wake-up that is lost only delays the change until the next round. */
    private void send(WakeUpNote note, long stamp) {
        if (node.reachable(note.waiting())) {
            sent.increment();
            node.ask(note.waiting(), own, new WakeUp(note.filter(), stamp), TIMEOUT, reply -> {});
        }
    }
}
