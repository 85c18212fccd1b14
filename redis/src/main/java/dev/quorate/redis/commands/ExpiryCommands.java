package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commands that read and set the expiry of a key of any type. */
final class ExpiryCommands {
    private static final List<String> CONDITIONS = List.of("nx", "xx", "gt", "lt");

    private ExpiryCommands() {}

    static Command.OnKey timeToLive(int unitMillis) {
        return (request, key) -> {
            if (!key.exists()) {
                return Reply.of(-2);
            }
            if (key.expiryMillis() == KeyState.NEVER) {
                return Reply.of(-1);
            }
            return Reply.of((Math.max(0, key.expiryMillis() - key.nowMillis()) + unitMillis / 2) / unitMillis);
        };
    }

    static Command.OnKey expire(ExpiryForm form) {
        return (request, key) -> {
            Set<String> conditions = conditions(request.subList(3, request.size()));
            long millis = form.toMillis(request.get(2), key, request);
            boolean expires = key.expiryMillis() != KeyState.NEVER;
            boolean barred = (conditions.contains("nx") && expires)
                    || (conditions.contains("xx") && !expires)
                    || (conditions.contains("gt") && millis <= key.expiryMillis())
                    || (conditions.contains("lt") && expires && millis >= key.expiryMillis());
            if (barred || !key.exists()) {
                return Reply.of(false);
            }
            key.expireAt(millis);
            return Reply.of(true);
        };
    }

    private static Set<String> conditions(List<Bytes> options) {
        Set<String> conditions = new HashSet<>();
        for (Bytes option : options) {
            if (!CONDITIONS.contains(option.asWord())) {
                throw new CommandError("ERR Unsupported option " + option.excerpt());
            }
            conditions.add(option.asWord());
        }
        if (conditions.contains("nx") && conditions.size() > 1) {
            throw new CommandError("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (conditions.contains("gt") && conditions.contains("lt")) {
            throw new CommandError("ERR GT and LT options at the same time are not compatible");
        }
        return conditions;
    }
}
