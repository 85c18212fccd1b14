package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.List;

/** The four ways to state an expiry: in seconds or milliseconds, from now or from 1970. They are named as the options of {@code SET}. */
enum ExpiryForm {
    EX(1000, true),
    PX(1, true),
    EXAT(1000, false),
    PXAT(1, false);

    private final int unitMillis;
    private final boolean relative;

    ExpiryForm(int unitMillis, boolean relative) {
        this.unitMillis = unitMillis;
        this.relative = relative;
    }

    /** As {@code EXPIRE} takes it, which allows times in the past. */
    long toMillis(Bytes amount, KeyState key, List<Bytes> request) {
        try {
            long millis = Math.multiplyExact(CommandError.number(amount), unitMillis);
            return relative ? Math.addExact(millis, key.nowMillis()) : millis;
        } catch (ArithmeticException overflow) {
            throw invalid(request);
        }
    }

    /** As {@code SET} and {@code GETEX} take it. */
    long positiveToMillis(Bytes amount, KeyState key, List<Bytes> request) {
        if (CommandError.number(amount) <= 0) {
            throw invalid(request);
        }
        return toMillis(amount, key, request);
    }

    private static CommandError invalid(List<Bytes> request) {
        return new CommandError("ERR invalid expire time in '" + request.get(0).asWord() + "' command");
    }
}
