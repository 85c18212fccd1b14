package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;

/** The errors by which Redis clients learn of refusals. Clients resend a command after TRYAGAIN, so that is only for what was certainly not applied. */
public final class RefusalReplies {
    private RefusalReplies() {}

    public static Reply of(Refusal refusal) {
        return new Reply.Failure(codeOf(refusal.kind()) + " " + textOf(refusal));
    }

    /** With one character for each byte, as all replies and the gateway's own texts have. */
    public static String textOf(Refusal refusal) {
        String text = String.valueOf(refusal.getMessage());
        return refusal.isFromCluster() ? Bytes.utf8(text).toString() : text;
    }

    private static String codeOf(Refusal.Kind kind) {
        return switch (kind) {
            case UNSUPPORTED, LIMIT, TOO_LARGE, NO_BUCKET, FAILED -> "ERR";
            case SEVERAL_KEYS, NO_TRANSACTION -> "CROSSSLOT";
            case UNAVAILABLE, CONFLICT, BUSY -> "TRYAGAIN";
            case OUTCOME_UNKNOWN -> "ERR outcome unknown:";
            case DISK_FULL -> "OOM";
            case DENIED -> "NOPERM";
            case NO_PASSWORD -> "NOAUTH";
            case WRONG_PASSWORD -> "WRONGPASS";
            case MALFORMED -> "ERR Protocol error:";
        };
    }
}
