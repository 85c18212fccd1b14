package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.util.List;

/**
 * The refused commands of one connection that would have changed the meaning of later ones. Many clients ignore a refusal, or have sent the next commands
 * before they read it. So whatever relies on the change is refused too. Confined to the loop.
 */
final class RefusedChanges {
    private static final long NONE = -1;

    /** The database in which the client believes itself, if that is not the connection's. */
    private long assumedDatabase = NONE;

    private boolean assumesWatch;
    private boolean assumesTracking;

    /**
     * @param database that of the connection
     * @param isAsNew whether RESET would leave the connection as it is
     * @return whether the connection must end, since not even errors would mean what the client expects
     */
    boolean note(List<Bytes> request, int database, boolean isAsNew) {
        String setting = word(request, 1) + " " + word(request, 2);
        switch (word(request, 0)) {
            case "select" -> {
                // What is no database in any Redis changes nothing there either.
                long wanted = request.size() == 2 ? request.get(1).asNumber().orElse(NONE) : NONE;
                if (wanted >= 0 && wanted != database) {
                    assumedDatabase = wanted;
                }
            }
            case "watch" -> assumesWatch = true;
            case "client" -> {
                assumesTracking = setting.equals("tracking on") || (assumesTracking && !setting.equals("tracking off"));
                // The client would take the reply to one command for that to another.
                return setting.equals("reply off") || setting.equals("reply skip");
            }
            case "script" -> {
                // Redis would undo the writes of the next script.
                return setting.equals("debug yes");
            }
            case "reset" -> {
                return !isAsNew || assumedDatabase != NONE || assumesWatch || assumesTracking;
            }
            default -> {}
        }
        return false;
    }

    /** For a command that was dropped for its size. Of those that change a connection, only WATCH can be large. */
    void noteSkipped(Bytes name) {
        assumesWatch |= name.asWord().equals("watch");
    }

    void selected() {
        assumedDatabase = NONE;
    }

    void watchHasLapsed() {
        assumesWatch = true;
    }

    /** Returns whether the client relies on a WATCH that is not in force. */
    boolean endWatch() {
        boolean watched = assumesWatch;
        assumesWatch = false;
        return watched;
    }

    /** @throws Refusal if the client would use keys of the wrong database, or cache them for ever */
    void requireUsableKeys() {
        if (assumedDatabase != NONE) {
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    "a command after a refused SELECT",
                    "SELECT " + assumedDatabase
                            + " was refused, so this connection has no database until a SELECT succeeds;"
                            + " nothing was written. kvctl redis needs one --bucket for each database, from 0 on");
        }
        if (assumesTracking) {
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    "a command after a refused CLIENT TRACKING",
                    "CLIENT TRACKING was refused, so this client would never learn that a key has changed;"
                            + " nothing was written. Turn off its client-side cache");
        }
    }

    private static String word(List<Bytes> request, int index) {
        return index < request.size() ? request.get(index).asWord() : "";
    }
}
