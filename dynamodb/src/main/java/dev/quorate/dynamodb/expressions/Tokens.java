package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.DynamoException;
import java.util.EnumSet;
import java.util.List;

/** The tokens of an expression, and the parser's position in them. A character that begins no token is one too, so that the parser reports all syntax errors. */
final class Tokens {
    enum Kind {
        WORD,
        NAME_PLACEHOLDER,
        VALUE_PLACEHOLDER,
        NUMBER,
        COMPARATOR,
        PLUS,
        MINUS,
        OPEN,
        CLOSE,
        OPEN_INDEX,
        CLOSE_INDEX,
        DOT,
        COMMA,
        AND,
        OR,
        NOT,
        BETWEEN,
        IN,
        SET,
        REMOVE,
        ADD,
        DELETE,
        UNKNOWN,
        END
    }

    private static final List<Kind> KEYWORDS = List.copyOf(EnumSet.range(Kind.AND, Kind.DELETE));
    private static final int NONE = -1;

    private final String text;
    private final Kind[] kinds;
    private final int[] starts;
    private final int[] ends;

    /** For an opening parenthesis, the index of the one that closes it. */
    private final int[] closers;

    private int count;
    private int position;

    Tokens(String text) {
        this.text = text;
        kinds = new Kind[text.length()];
        starts = new int[text.length()];
        ends = new int[text.length()];
        closers = new int[text.length()];
        int at = 0;
        while (at < text.length()) {
            char first = text.charAt(at);
            at = first == ' ' || (first >= '\t' && first <= '\r') ? at + 1 : scan(at);
        }
        matchParentheses();
    }

    /** Adds the token that begins here, and returns its end. */
    private int scan(int start) {
        char first = text.charAt(start);
        int next = start + 1;
        if (isLetter(first)) {
            int end = afterWord(text, next);
            return add(wordKind(start, end), start, end);
        }
        if (isDigit(first)) {
            int end = next;
            while (first != '0' && end < text.length() && isDigit(text.charAt(end))) {
                end++;
            }
            return add(Kind.NUMBER, start, end);
        }
        return switch (first) {
            case '#', ':' -> {
                int end = afterWord(text, next);
                yield add(
                        end == next ? Kind.UNKNOWN : first == '#' ? Kind.NAME_PLACEHOLDER : Kind.VALUE_PLACEHOLDER,
                        start,
                        end);
            }
            case '<', '>' ->
                add(
                        Kind.COMPARATOR,
                        start,
                        text.startsWith("=", next) || text.startsWith("<>", start) ? next + 1 : next);
            case '=' -> add(Kind.COMPARATOR, start, next);
            case '+' -> add(Kind.PLUS, start, next);
            case '-' -> add(Kind.MINUS, start, next);
            case '(' -> add(Kind.OPEN, start, next);
            case ')' -> add(Kind.CLOSE, start, next);
            case '[' -> add(Kind.OPEN_INDEX, start, next);
            case ']' -> add(Kind.CLOSE_INDEX, start, next);
            case '.' -> add(Kind.DOT, start, next);
            case ',' -> add(Kind.COMMA, start, next);
            default -> add(Kind.UNKNOWN, start, text.offsetByCodePoints(start, 1));
        };
    }

    private Kind wordKind(int start, int end) {
        for (Kind keyword : KEYWORDS) {
            if (keyword.name().length() == end - start
                    && text.regionMatches(true, start, keyword.name(), 0, end - start)) {
                return keyword;
            }
        }
        return Kind.WORD;
    }

    private int add(Kind kind, int start, int end) {
        kinds[count] = kind;
        starts[count] = start;
        ends[count++] = end;
        return end;
    }

    private void matchParentheses() {
        // Until a parenthesis is closed, its entry leads to the one around it.
        int innermost = NONE;
        for (int i = 0; i < count; i++) {
            if (kinds[i] == Kind.OPEN) {
                closers[i] = innermost;
                innermost = i;
            } else if (kinds[i] == Kind.CLOSE && innermost != NONE) {
                innermost = close(innermost, i);
            }
        }
        while (innermost != NONE) {
            innermost = close(innermost, count);
        }
    }

    private int close(int open, int closer) {
        int outer = closers[open];
        closers[open] = closer;
        return outer;
    }

    /** The end of the letters, digits and underscores that begin here. */
    static int afterWord(String text, int from) {
        int at = from;
        while (at < text.length()
                && (isLetter(text.charAt(at)) || isDigit(text.charAt(at)) || text.charAt(at) == '_')) {
            at++;
        }
        return at;
    }

    private static boolean isLetter(char each) {
        return (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z');
    }

    private static boolean isDigit(char each) {
        return each >= '0' && each <= '9';
    }

    /** The kind of the next token, or of a later one. */
    Kind peek(int ahead) {
        return kindAt(position + ahead);
    }

    private Kind kindAt(int index) {
        return index < count ? kinds[index] : Kind.END;
    }

    /** Moves on if the next token has this kind. */
    boolean accept(Kind kind) {
        boolean found = peek(0) == kind;
        position += found ? 1 : 0;
        return found;
    }

    void expect(Kind kind) {
        if (!accept(kind)) {
            throw syntaxError();
        }
    }

    /** As {@link #expect}, and returns the token's text. */
    String take(Kind kind) {
        expect(kind);
        return text.substring(starts[position - 1], ends[position - 1]);
    }

    void expectEquals() {
        if (peek(0) != Kind.COMPARATOR || text.charAt(starts[position]) != '=') {
            throw syntaxError();
        }
        position++;
    }

    /** Whether the parentheses that open so far ahead end an operand, and so hold no condition. */
    boolean isComparedBehind(int ahead) {
        Kind behind = kindAt(closers[position + ahead] + 1);
        return behind == Kind.COMPARATOR || behind == Kind.BETWEEN || behind == Kind.IN;
    }

    /** Whether the next token, which opens parentheses, is ever closed. */
    boolean isClosed() {
        return closers[position] < count;
    }

    /** Whether the next parentheses hold nothing but another pair. */
    boolean isRedundant() {
        return isClosed() && peek(1) == Kind.OPEN && closers[position + 1] + 1 == closers[position];
    }

    /** Quotes the next token, and the text from the one before it to the one behind it. */
    DynamoException syntaxError() {
        if (position >= count) {
            return unexpectedEnd();
        }
        return syntaxError(
                text.substring(starts[position], ends[position]),
                text.substring(starts[Math.max(0, position - 1)], ends[Math.min(count - 1, position + 1)]));
    }

    DynamoException unexpectedEnd() {
        return syntaxError("<EOF>", count == 0 ? text : text.substring(starts[count - 1], ends[count - 1]));
    }

    private static DynamoException syntaxError(String token, String near) {
        return validation("Syntax error; token: \"" + token + "\", near: \"" + near + "\"");
    }
}
