package dev.quorate.redis.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests of one connection, from pieces of any size. A request is a flat array of bulk strings, so the decoder has no recursion, and it
 * allocates only what its limits and the gateway's memory allow. A request that is too large is reported as soon as a header shows that. Its remaining
 * bytes are skipped, and the connection stays usable.
 */
public final class RequestDecoder {
    private static final int MOST_BYTES_BEFORE_AUTH = 4 << 10;
    private static final int MOST_ARGUMENTS_BEFORE_AUTH = 10;

    private static final int USUAL_ARGUMENTS = 10;

    /** Redis takes a longer bulk string for a broken stream, too. */
    private static final long LONGEST_BULK = 512 << 20;

    /** A type, a number of 64 bits and a carriage return. */
    private static final int LONGEST_LINE = 22;

    /** Room for AUTH with a user and the longest password. */
    private static final int LONGEST_INLINE = 1100;

    private static final Pattern INLINE = Pattern.compile("(?is)ping|quit|(info|auth)( .*)?");

    /** What {@link #next} has found. */
    public sealed interface Event {}

    /** @param wireBytes its size as it was sent */
    public record Request(List<Bytes> arguments, int wireBytes) implements Event {}

    /** The decoder has dropped the arguments that it had, and skips the others. */
    public record Oversized(String cause) implements Event {}

    /** The start of the next request is unknown, so the decoder ignores all further input. */
    public record Malformed(String cause) implements Event {}

    public enum Wait implements Event {
        /** All input is consumed. */
        FOR_INPUT,
        /** The next argument was refused its memory. Call again later, or {@link #skipRequest}. */
        FOR_MEMORY
    }

    private enum Stage {
        COUNT,
        LENGTH,
        MEMORY,
        CONTENT,
        RETURN,
        NEWLINE,
        BROKEN
    }

    private final SizeLimit limit;
    private final LongPredicate reserve;
    private final Consumer<Bytes> skippedNames;
    private byte[] line = new byte[LONGEST_LINE];
    private int lineLength;
    private Stage stage = Stage.COUNT;
    private List<Bytes> arguments = List.of();
    private byte[] argument = Bytes.EMPTY.array();
    private long argumentCount;
    private long argumentsLeft;
    private int bytesLeft;
    private long wireBytes;
    private boolean skipping;

    /**
     * @param reserve is asked for the memory of each argument, in bytes, before that is allocated
     * @param skippedNames gets the name of each skipped command before the next request, unless it is longer than any command's
     */
    public RequestDecoder(SizeLimit limit, LongPredicate reserve, Consumer<Bytes> skippedNames) {
        this.skippedNames = skippedNames;
        this.limit = limit;
        this.reserve = reserve;
    }

    /** Consumes input up to the next event. */
    public Event next(ByteBuffer input, boolean authenticated) {
        while (input.hasRemaining()) {
            Event event = switch (stage) {
                case COUNT, LENGTH -> header(input.get(), authenticated);
                case MEMORY -> allocate();
                case CONTENT -> content(input);
                case RETURN -> expect('\r', input.get(), Stage.NEWLINE);
                case NEWLINE -> endOfArgument(input.get());
                case BROKEN -> {
                    input.position(input.limit());
                    yield null;
                }
            };
            if (event != null) {
                return event;
            }
        }
        return Wait.FOR_INPUT;
    }

    /** Drops the request that is being read, and skips its remaining bytes. No event follows for it. */
    public void skipRequest() {
        if (!arguments.isEmpty()) {
            skippedNames.accept(arguments.get(0));
        }
        skipping = true;
        arguments = List.of();
        argument = Bytes.EMPTY.array();
    }

    private @Nullable Event header(byte next, boolean authenticated) {
        if (lineLength == 0 && stage == Stage.LENGTH && next != '$') {
            boolean printable = next >= ' ' && next <= '~';
            return malformed("expected '$', got '" + (printable ? (char) next : '?') + "'");
        }
        if (next != '\n') {
            if (lineLength == LONGEST_LINE && isInlineCommand()) {
                line = Arrays.copyOf(line, LONGEST_INLINE);
            } else if (lineLength == LONGEST_LINE || lineLength == LONGEST_INLINE) {
                return invalidLine();
            }
            line[lineLength++] = next;
            return null;
        }
        int length = lineLength;
        lineLength = 0;
        if (stage == Stage.COUNT && (length == 0 || line[0] != '*')) {
            return inline(text(length), length + 1);
        }
        OptionalLong number = line[length - 1] == '\r'
                ? Bytes.wrap(Arrays.copyOfRange(line, 1, length - 1)).asNumber()
                : OptionalLong.empty();
        if (number.isEmpty()) {
            return invalidLine();
        }
        return stage == Stage.COUNT
                ? count(number.getAsLong(), length + 1, authenticated)
                : length(number.getAsLong(), length + 1, authenticated);
    }

    /** Health checks send their commands as lines of words. Any other line ends the connection, so that the request of a web page never gets as far as its body. */
    private @Nullable Event inline(String text, int bytes) {
        if (text.isEmpty()) {
            return null;
        }
        line = new byte[LONGEST_LINE];
        return INLINE.matcher(text).matches()
                ? new Request(Stream.of(text.split(" +", -1)).map(Bytes::latin1).toList(), bytes)
                : notAnArray();
    }

    private boolean isInlineCommand() {
        return INLINE.matcher(text(lineLength)).matches();
    }

    private String text(int length) {
        return new String(line, 0, length, ISO_8859_1).strip();
    }

    private @Nullable Event count(long count, int headerBytes, boolean authenticated) {
        if (count > Integer.MAX_VALUE) {
            return invalidLine();
        }
        if (count <= 0) {
            return null;
        }
        stage = Stage.LENGTH;
        argumentCount = count;
        argumentsLeft = count;
        wireBytes = headerBytes;
        skipping = false;
        // A transaction keeps the list of each command, and most have two or three arguments.
        arguments = new ArrayList<>((int) Math.min(count, USUAL_ARGUMENTS));
        if (!authenticated && count > MOST_ARGUMENTS_BEFORE_AUTH) {
            return malformed("unauthenticated multibulk length");
        }
        return checkSize();
    }

    private @Nullable Event length(long length, int headerBytes, boolean authenticated) {
        if (length < 0 || length > LONGEST_BULK) {
            return invalidLine();
        }
        stage = Stage.MEMORY;
        bytesLeft = (int) length;
        wireBytes += headerBytes + length + 2;
        if (!authenticated && wireBytes > MOST_BYTES_BEFORE_AUTH) {
            return malformed("unauthenticated bulk length");
        }
        if (skipping) {
            return null;
        }
        return limit.bulkBytes() > 0 && length > SizeLimit.MOST_BYTES
                ? oversized("an argument has " + length + " bytes, more than the limit of " + SizeLimit.MOST_BYTES)
                : checkSize();
    }

    private @Nullable Event allocate() {
        if (!skipping) {
            if (!reserve.test((long) bytesLeft + SizeLimit.ARGUMENT_BYTES)) {
                return Wait.FOR_MEMORY;
            }
            argument = new byte[bytesLeft];
        } else if (argumentsLeft == argumentCount && bytesLeft <= LONGEST_LINE) {
            argument = new byte[bytesLeft];
        }
        stage = Stage.CONTENT;
        return null;
    }

    private @Nullable Event content(ByteBuffer input) {
        int count = Math.min(bytesLeft, input.remaining());
        if (argument.length == 0) {
            input.position(input.position() + count);
        } else {
            input.get(argument, argument.length - bytesLeft, count);
        }
        bytesLeft -= count;
        if (bytesLeft == 0) {
            stage = Stage.RETURN;
        }
        return null;
    }

    private @Nullable Event expect(char expected, byte next, Stage then) {
        stage = then;
        return next == expected ? null : malformed("a bulk string is longer than its header says");
    }

    private @Nullable Event endOfArgument(byte next) {
        Event malformed = expect('\n', next, --argumentsLeft == 0 ? Stage.COUNT : Stage.LENGTH);
        if (skipping && argument.length > 0) {
            skippedNames.accept(Bytes.wrap(argument));
            argument = Bytes.EMPTY.array();
        }
        if (malformed != null || skipping) {
            return malformed;
        }
        arguments.add(Bytes.wrap(argument));
        argument = Bytes.EMPTY.array();
        if (argumentsLeft > 0) {
            return null;
        }
        Request request = new Request(arguments, (int) wireBytes);
        arguments = List.of();
        return request;
    }

    private @Nullable Event checkSize() {
        String excess = limit.excess(wireBytes, argumentCount);
        return excess == null ? null : oversized("the command " + excess);
    }

    private Event oversized(String cause) {
        skipRequest();
        return new Oversized(cause);
    }

    private Event invalidLine() {
        if (stage == Stage.LENGTH) {
            return malformed("invalid bulk length");
        }
        return line[0] == '*' ? malformed("invalid multibulk length") : notAnArray();
    }

    private Event notAnArray() {
        return malformed(
                "a command must be an array of bulk strings; the only inline commands are PING, INFO, AUTH and QUIT");
    }

    private Event malformed(String cause) {
        stage = Stage.BROKEN;
        skipRequest();
        return new Malformed(cause);
    }
}
