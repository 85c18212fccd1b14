package dev.quorate.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A file written by hand. Editors save UTF-8 with or without a byte order mark, and some of them UTF-16 with one: both can be recognised. Any other encoding
 * would have to be guessed, and is refused with the line of the first bad byte.
 */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private TextFile() {}

    /** @throws IllegalArgumentException with file, line and cause when the file is no such text */
    public static String read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean littleEndian = bytes.length >= 2 && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe;
        boolean bigEndian = bytes.length >= 2 && bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff;
        Charset charset = littleEndian || bigEndian ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharsetDecoder decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            throw new IllegalArgumentException(
                    file + ":" + line(text) + ": not " + charset + " (" + column(text) + "); save the file as UTF-8");
        }
        int zero = text.indexOf('\0');
        if (zero >= 0) {
            throw new IllegalArgumentException(file + ":" + line(text.substring(0, zero))
                    + ": contains zero bytes, like UTF-16 without a byte order mark; save the file as UTF-8");
        }
        return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /**
     * Names an invisible character that may be the mistake: text copied from web pages has spaces that YAML does not accept. Empty if there is none.
     *
     * @param line where reading ended, often after the mistake
     */
    static String hiddenAt(String text, int line) {
        List<String> lines = text.lines().limit(line).toList();
        for (int i = lines.size() - 1; i >= 0; i--) {
            Optional<String> hidden = hiddenIn(lines.get(i));
            if (hidden.isPresent()) {
                return "; line " + (i + 1) + " has a " + hidden.get() + " instead of a space";
            }
        }
        return "";
    }

    /** Names such characters in a file that is valid YAML, where they have become part of a name or a value. Comments may have them. */
    static List<String> hiddenCharacters(String file, String text) {
        List<String> found = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String place = file + ":" + (i + 1);
            hiddenIn(lines.get(i))
                    .ifPresent(
                            name -> found.add(
                                    place + ": the line has a " + name
                                            + ", which YAML takes as part of a name or value: replace it by a plain space, or remove it"));
        }
        return found;
    }

    private static Optional<String> hiddenIn(String line) {
        return line.replaceFirst("(^|[ \t])#.*", "")
                .codePoints()
                .filter(character -> character > 0x7f)
                .filter(character ->
                        Character.isSpaceChar(character) || Character.getType(character) == Character.FORMAT)
                .mapToObj(character -> Character.getName(character).toLowerCase(Locale.ROOT))
                .findFirst();
    }

    private static int line(String textBefore) {
        return textBefore.split("\n", -1).length;
    }

    private static String column(String textBefore) {
        return "character " + (textBefore.length() - textBefore.lastIndexOf('\n')) + " of the line";
    }
}
