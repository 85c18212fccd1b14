package dev.quorate.redis.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An answer to a command, whichever protocol carries it. The texts of {@link Status} and {@link Failure} have one character for each byte. */
public sealed interface Reply {
    Reply OK = new Status("OK");
    Reply NIL = new Nil();
    Reply NIL_ARRAY = new NilArray();
    Reply ZERO = new Int(0);
    Reply ONE = new Int(1);

    /** What an element takes beside its content, which is more on the heap than on the wire. */
    int ELEMENT_BYTES = 32;

    /**
     * The memory that this reply counts for. It is never less than its encoding. It has no default, because the initialization of each record would then wait
     * for that of this interface, whose constants wait for the records.
     */
    long weightBytes();

    static Reply of(long number) {
        return new Int(number);
    }

    /** 1 or 0. */
    static Reply of(boolean yes) {
        return yes ? ONE : ZERO;
    }

    static Reply of(@Nullable Bytes bytes) {
        return bytes == null ? NIL : new Bulk(bytes);
    }

    static Reply real(double number) {
        return new Numeral(',', NumberText.ofReply(number));
    }

    static Reply bulk(String text) {
        return new Bulk(Bytes.utf8(text));
    }

    /** These replies end at the first line break, so one inside would let its author forge the next reply. */
    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    private static long weightOf(List<Reply> elements) {
        long sum = ELEMENT_BYTES;
        for (Reply element : elements) {
            sum += element.weightBytes();
        }
        return sum;
    }

    record Status(String text) implements Reply {
        public Status {
            text = oneLine(text);
        }

        @Override
        public long weightBytes() {
            return (long) ELEMENT_BYTES + text.length();
        }
    }

    /** An error. Its text begins with a code such as {@code ERR}. */
    record Failure(String text) implements Reply {
        public Failure {
            text = oneLine(text);
        }

        @Override
        public long weightBytes() {
            return (long) ELEMENT_BYTES + text.length();
        }
    }

    record Int(long value) implements Reply {
        @Override
        public long weightBytes() {
            return ELEMENT_BYTES;
        }
    }

    record Nil() implements Reply {
        @Override
        public long weightBytes() {
            return ELEMENT_BYTES;
        }
    }

    /** The reply to EXEC if a watched key has changed. RESP3 sends it as any nil. */
    record NilArray() implements Reply {
        @Override
        public long weightBytes() {
            return ELEMENT_BYTES;
        }
    }

    record Bulk(Bytes bytes) implements Reply {
        @Override
        public long weightBytes() {
            return (long) ELEMENT_BYTES + bytes.length();
        }
    }

    /** Text for people, which RESP3 marks with a format of three characters. RESP2 sends a bulk string. */
    record Verbatim(String format, Bytes bytes) implements Reply {
        public Verbatim(Bytes bytes) {
            this("txt", bytes);
        }

        @Override
        public long weightBytes() {
            return (long) ELEMENT_BYTES + bytes.length();
        }
    }

    /** A double, of the type {@code ,} in RESP3, or a script's big number, of the type {@code (}. RESP2 sends a bulk string. */
    record Numeral(char type, String text) implements Reply {
        public Numeral {
            text = oneLine(text);
        }

        @Override
        public long weightBytes() {
            return (long) ELEMENT_BYTES + text.length();
        }
    }

    /** A script's set. RESP2 sends it as an array. */
    record Members(List<Reply> elements) implements Reply {
        @Override
        public long weightBytes() {
            return weightOf(elements);
        }
    }

    /** Arrays are weighed and encoded by recursion, so whatever builds them from a client's input must bound their depth. */
    record Array(List<Reply> elements) implements Reply {
        @Override
        public long weightBytes() {
            return weightOf(elements);
        }
    }

    /** A map, with names and values in turn. RESP2 sends it as an array. */
    record Pairs(List<Reply> elements) implements Reply {
        @Override
        public long weightBytes() {
            return weightOf(elements);
        }
    }

    /** Members and their scores in turn. RESP3 sends an array of two for each member; RESP2 and scripts get one flat array. */
    record Scored(List<Reply> elements) implements Reply {
        @Override
        public long weightBytes() {
            return weightOf(elements);
        }
    }
}
