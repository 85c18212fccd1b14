package dev.quorate.files;

import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses a node's configuration within bounds. The library builds its tree by recursion, and with some hundred bytes for each value, so a wrong file would
 * exhaust the stack or the heap.
 */
public final class YamlDocument {
    private static final String NEXT_STEP = "name a node's configuration; 'kvnode config template' prints an example";

    /** A thousand members and a thousand buckets need a tenth of it. */
    public static final FileLimit SIZE = new FileLimit("a configuration file", 4 << 20, NEXT_STEP);

    /** The settings have five levels. */
    static final int MAX_DEPTH = 64;

    static final int MAX_VALUES = 200_000;

    private static final int MAX_ALIASES = 50;

    private YamlDocument() {}

    /**
     * Empty if the text has no document. Mistakes of syntax are thrown as the library's exceptions.
     *
     * @param file names the text in errors
     */
    public static Optional<Node> parse(String file, String text) throws FileLimitException {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setUseMarks(true)
                .setMaxAliasesForCollections(MAX_ALIASES)
                .setCodePointLimit(SIZE.maxBytes())
                // In several buffers, one long word would take quadratic time.
                .setBufferSize(text.length() + 1)
                .build();
        Parser events = new ParserImpl(settings, new StreamReader(settings, text));
        try {
            return new Composer(settings, new BoundedParser(events)).getSingleNode();
        } catch (BoundReached reached) {
            throw new FileLimitException(file + ":" + reached.getMessage(), NEXT_STEP);
        }
    }

    /** Carries the line and the problem through the library, which passes no checked exception on. */
    private static final class BoundReached extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BoundReached(Event event, String problem) {
            super(event.getStartMark().map(mark -> mark.getLine() + 1).orElse(1) + ": " + problem);
        }
    }

    private static final class BoundedParser implements Parser {
        private final Parser events;
        private int depth;
        private int values;

        BoundedParser(Parser events) {
            this.events = events;
        }

        @Override
        public Event next() {
            Event event = events.next();
            switch (event.getEventId()) {
                case MappingStart, SequenceStart -> {
                    depth++;
                    values++;
                }
                case MappingEnd, SequenceEnd -> depth--;
                case Scalar, Alias -> values++;
                default -> {}
            }
            if (depth > MAX_DEPTH) {
                throw new BoundReached(event, "lists and mappings are nested more than " + MAX_DEPTH + " levels deep");
            }
            if (values > MAX_VALUES) {
                throw new BoundReached(event, "the file has more than " + MAX_VALUES + " names and values");
            }
            return event;
        }

        @Override
        public boolean hasNext() {
            return events.hasNext();
        }

        @Override
        public boolean checkEvent(Event.ID id) {
            return events.checkEvent(id);
        }

        @Override
        public Event peekEvent() {
            return events.peekEvent();
        }
    }
}
