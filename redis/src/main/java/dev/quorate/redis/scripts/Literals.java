package dev.quorate.redis.scripts;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies as a Lua chunk that returns them, converted as Redis converts them for a script. The binding cannot push a string with arbitrary bytes, and
 * loading a chunk is also the only protected way to allocate in Lua.
 */
final class Literals {
    /** Null in the first pass, which only counts: a growing buffer would need several times the 8 MiB of the largest chunk. */
    private final byte @Nullable [] source;

    private int length;

    private Literals(byte @Nullable [] source, List<Reply> values) {
        this.source = source;
        append("return ");
        list(values);
    }

    static byte[] chunk(Reply... values) {
        byte[] source = new byte[new Literals(null, List.of(values)).length];
        var unused = new Literals(source, List.of(values));
        return source;
    }

    private void list(List<Reply> values) {
        String separator = "";
        for (Reply value : values) {
            append(separator);
            value(value);
            separator = ",";
        }
    }

    private void value(Reply reply) {
        if (reply instanceof Reply.Bulk bulk) {
            string(bulk.bytes());
        } else if (reply instanceof Reply.Int number) {
            append(Long.toString(number.value()));
        } else if (reply instanceof Reply.Nil) {
            append("false");
        } else if (reply instanceof Reply.Status status) {
            field("ok", status.text());
        } else if (reply instanceof Reply.Failure failure) {
            field("err", failure.text());
        } else if (reply instanceof Reply.Array array) {
            table(array.elements());
        } else if (reply instanceof Reply.Pairs pairs) {
            table(pairs.elements());
        } else if (reply instanceof Reply.Scored scored) {
            table(scored.elements());
        } else if (reply instanceof Reply.Numeral numeral) {
            string(Bytes.latin1(numeral.text()));
        } else {
            throw new IllegalArgumentException("no command of a script answers with " + reply.getClass());
        }
    }

    private void table(List<Reply> elements) {
        put('{');
        list(elements);
        put('}');
    }

    private void field(String name, String text) {
        append("{" + name + "=");
        string(Bytes.latin1(text));
        put('}');
    }

    /** Only these four bytes mean anything to Lua inside of double quotes. */
    private void string(Bytes bytes) {
        put('"');
        for (byte next : bytes.array()) {
            switch (next) {
                case '"' -> append("\\\"");
                case '\\' -> append("\\\\");
                case '\n' -> append("\\n");
                case '\r' -> append("\\r");
                default -> put(next);
            }
        }
        put('"');
    }

    private void append(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            put(ascii.charAt(i));
        }
    }

    private void put(int next) {
        if (source != null) {
            source[length] = (byte) next;
        }
        length++;
    }
}
