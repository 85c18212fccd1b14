package dev.quorate.redis.server;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.gateway.FaultyNetwork;
import dev.quorate.gateway.History;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Redis clients use three keys through three gateways over a {@link FaultyNetwork}. The model is independent of the gateway's commands. In it, a watched
 * transaction succeeds only at a moment at which its keys hold what its client has read.
 */
class TransactionsLawTest {
    private static final int SEEDS = 300;
    private static final String WATCHED = "WATCH X Y;GET X;GET Y;MULTI;SET Z #;INCRBY X #;EXEC";
    private static final List<String> FORMS = List.of(
            "GET X",
            "SET X #",
            "DEL X",
            "MGET X Y Z",
            "MSET X # Y #",
            "MSETNX X # Y #",
            "DEL X Y",
            "UNLINK X Y Z",
            "EXISTS X Y",
            "RENAME X Y",
            "RENAMENX X Y",
            "MULTI;INCRBY X #;GET Z;INCRBY Y #;EXEC",
            "MULTI;GET X;GET Y;EXEC",
            WATCHED,
            WATCHED,
            WATCHED);

    @Test
    void everyHistoryIsLinearizable() {
        Set<String> seen = new TreeSet<>();
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            assertThat(run.history.isLinearizable()).as("%s", run.history).isTrue();
            seen.addAll(run.seen);
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(seen).contains("WATCH [", "WATCH n", "WATCH -", "MSETNX :", "RENAME +", "RENAME -");
        }
    }

    @ParameterizedTest
    @WithMistakes
    @ValueSource(
            strings = {
                "WATCH_IGNORES_VERSIONS",
                "WATCH_MISSES_A_KEY_THAT_CAME_AND_WENT",
                "WATCH_MISSES_ITS_OWN_STEP",
                "DIVIDES_WHAT_FITS"
            })
    void aPlantedMistakeIsCaught(String mistake) {
        assertThat(Planted.with(
                        mistake,
                        () -> LongStream.rangeClosed(1, SEEDS)
                                .anyMatch(seed -> !new Run(seed).history.isLinearizable())))
                .isTrue();
    }

    private static String apply(String command, Map<String, Long> values) {
        List<String> words = List.of(command.split(" "));
        List<String> keys = words.stream()
                .skip(1)
                .filter(word -> word.length() == 1 && Character.isLetter(word.charAt(0)))
                .toList();
        String first = keys.get(0);
        long present = keys.stream().filter(values::containsKey).count();
        return switch (words.get(0)) {
            case "GET" -> values.containsKey(first) ? "$" + values.get(first) : "nil";
            case "MGET" ->
                keys.stream().map(key -> apply("GET " + key, values)).toList().toString();
            case "EXISTS" -> ":" + present;
            case "INCRBY" -> ":" + values.merge(first, Long.valueOf(words.get(2)), Long::sum);
            case "SET", "MSET" -> {
                keys.forEach(key -> values.put(key, Long.valueOf(words.get(words.indexOf(key) + 1))));
                yield "+OK";
            }
            case "DEL", "UNLINK" -> {
                keys.forEach(values::remove);
                yield ":" + present;
            }
            case "RENAME" -> {
                Long moved = values.remove(first);
                values.compute(keys.get(1), (same, former) -> moved == null ? former : moved);
                yield moved == null ? "-ERR no such key" : "+OK";
            }
            case "MSETNX" ->
                present > 0 ? ":0" : apply(command.replace("NX", ""), values).replace("+OK", ":1");
            case "RENAMENX" ->
                present == 2 ? ":0" : apply(command.replace("NX", ""), values).replace("+OK", ":1");
            default -> throw new IllegalArgumentException(command);
        };
    }

    private static final class Run {
        final History history = new History();
        final Set<String> seen = new TreeSet<>();
        private final SplittableRandom random;
        private long events;

        Run(long seed) {
            random = new SplittableRandom(seed);
            VirtualLoop loop = new VirtualLoop();
            MemoryStore store = new MemoryStore(loop::wallMillis);
            store.network = new FaultyNetwork(loop, random);
            List<Client> clients = new ArrayList<>();
            for (int n = 0; n < 3; n++) {
                VirtualGateway gateway = new VirtualGateway(loop, store);
                gateway.deadline = Duration.ofMillis(200);
                gateway.independentKeys = n > 0;
                clients.addAll(List.of(new Client(gateway.client()), new Client(gateway.client())));
            }
            while (clients.stream().anyMatch(client -> client.callsLeft > 0)) {
                assertThat(loop.nanos()).as("the time for all calls").isLessThan(60_000_000_000L);
                clients.forEach(Client::goOn);
                loop.runFor(Duration.ofMillis(1));
            }
        }

        /** It sends a call's commands in pieces, and goes on after errors. */
        private final class Client {
            private final VirtualClient socket;
            private final List<String> replies = new ArrayList<>();
            private List<String> commands = List.of();
            private int sent;
            private long start;
            int callsLeft = 10;

            Client(VirtualClient socket) {
                this.socket = socket;
            }

            void goOn() {
                replies.addAll(socket.replies());
                if (callsLeft == 0 || replies.size() < sent) {
                    return;
                }
                if (commands.isEmpty()) {
                    commands = List.of(nextCall().split(";"));
                    start = events++;
                }
                if (sent < commands.size()) {
                    int before = sent;
                    sent = random.nextInt(sent, commands.size()) + 1;
                    socket.send(commands.subList(before, sent).toArray(String[]::new));
                    return;
                }
                note(commands, List.copyOf(replies), start);
                callsLeft--;
                commands = List.of();
                replies.clear();
                sent = 0;
            }
        }

        private String nextCall() {
            List<String> names = new ArrayList<>(List.of("a", "b", "c"));
            Collections.shuffle(names, new Random(random.nextLong()));
            return Pattern.compile("\\b[XYZ]\\b|#")
                    .matcher(FORMS.get(random.nextInt(FORMS.size())))
                    .replaceAll(word -> word.group().equals("#")
                            ? "" + random.nextInt(10, 1_000_000)
                            : names.get(word.group().charAt(0) - 'X'));
        }

        private void note(List<String> commands, List<String> replies, long start) {
            String reply = replies.get(replies.size() - 1);
            seen.add(commands.get(0).split(" ")[0] + " " + reply.charAt(0));
            int multi = commands.indexOf("MULTI");
            if (reply.startsWith("-TRYAGAIN") || (multi > 0 && reply.equals("nil array"))) {
                return;
            }
            History.Model model = values -> {
                if (multi < 0) {
                    return apply(commands.get(0), values);
                }
                for (int i = 1; i < multi; i++) {
                    if (!replies.get(i).startsWith("-") && !replies.get(i).equals(apply(commands.get(i), values))) {
                        return "nil array";
                    }
                }
                return commands.subList(multi + 1, commands.size() - 1).stream()
                        .map(command -> apply(command, values))
                        .toList()
                        .toString();
            };
            history.add(
                    commands + " " + replies,
                    model,
                    start,
                    events++,
                    reply.startsWith("-ERR outcome unknown") ? null : reply);
        }
    }
}
