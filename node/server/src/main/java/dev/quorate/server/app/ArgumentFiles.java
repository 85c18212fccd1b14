package dev.quorate.server.app;

import dev.quorate.files.FileLimit;
import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Replaces an argument {@code @FILE} by the words in that file. It has the syntax of picocli, which would read a file of any size. */
final class ArgumentFiles {
    private static final FileLimit SIZE =
            new FileLimit("a file of arguments", 16 << 20, "leave out the @, or write @@ if the name begins with it");

    private ArgumentFiles() {}

    static String[] expand(String... arguments) throws IOException {
        List<String> words = new ArrayList<>();
        for (String argument : arguments) {
            add(argument, words, new HashSet<>());
        }
        return words.toArray(String[]::new);
    }

    /** @param visited the files that this argument has led to, since they may name each other */
    private static void add(String argument, List<String> words, Set<File> visited) throws IOException {
        if (argument.startsWith("@@")) {
            words.add(argument.substring(1));
            return;
        }
        File file = new File(argument.startsWith("@") ? argument.substring(1) : "");
        if (file.getPath().isEmpty() || !file.canRead()) {
            words.add(argument);
        } else if (visited.add(file.getAbsoluteFile())) {
            StreamTokenizer tokens = tokensOf(new String(SIZE.read(file.toPath()), Charset.defaultCharset()));
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                add(tokens.sval, words, visited);
            }
        }
    }

    private static StreamTokenizer tokensOf(String text) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.wordChars(' ' + 1, 0xff);
        tokens.whitespaceChars(0, ' ');
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.commentChar('#');
        return tokens;
    }
}
