package dev.quorate.redis.server;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.redis.RespClient;
import dev.quorate.redis.RespClient.Parsed;
import dev.quorate.redis.Wire;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.CommandError;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same seeded commands go to the gateway and to valkey-server, and must get the same replies, apart from clocks and the order of keys. */
@Tag("full")
class ValkeyComparisonTest {
    private static final int COMMANDS_OF_SEED = 300;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAreThoseOfValkey(int protocol, @TempDir Path folder) throws Exception {
        Set<Command> sent = new TreeSet<>();
        AtomicInteger aborted = new AtomicInteger();
        try (Valkey valkey = new Valkey(folder);
                TestGateway gateway = new TestGateway();
                RespClient theirs = valkey.client()) {
            gateway.independentKeys = true;
            RespClient ours = gateway.client();
            forEachSeed(100, seed -> {
                RandomCommands random = new RandomCommands(seed);
                List<String> lines =
                        Stream.generate(random::next).limit(COMMANDS_OF_SEED).toList();
                List<String> expected = replies(theirs, protocol, lines);
                List<String> actual = replies(ours, protocol, lines);
                for (int i = 0; i < lines.size(); i++) {
                    assertThat(actual.get(i))
                            .as("the reply to the last of %s", lines.subList(Math.max(0, i - 8), i + 1))
                            .isEqualTo(expected.get(i));
                    aborted.addAndGet(
                            lines.get(i).equals("EXEC") && actual.get(i).matches("nil array|_") ? 1 : 0);
                }
                lines.forEach(line -> commandOf(line).ifPresent(sent::add));
            });
        }
        if (Seeds.runsAllSeeds()) {
            // These name the server, end the connection, or need Lua.
            sent.addAll(List.of(Command.INFO, Command.QUIT, Command.EVALSHA, Command.SCRIPT_LOAD));
            assertThat(aborted).as("transactions that a WATCH has stopped").hasPositiveValue();
            assertThat(sent).containsExactly(Command.values());
        }
    }

    private static Optional<Command> commandOf(String line) {
        try {
            return Optional.of(Command.of(Wire.request(line)));
        } catch (CommandError wrongArity) {
            return Optional.empty();
        }
    }

    /** As one pipeline, so that commands share steps. */
    private static List<String> replies(RespClient client, int protocol, List<String> lines) {
        client.send("DISCARD", "UNWATCH", "HELLO " + protocol, "SELECT 0", "FLUSHALL");
        assertThat(client.replies(5)).endsWith("+OK", "+OK");
        client.send(lines.toArray(String[]::new));
        List<String> replies = new ArrayList<>();
        List<String> queued = new ArrayList<>();
        for (String line : lines) {
            Parsed reply = client.read();
            if (line.equals("MULTI")) {
                queued.clear();
            } else if (reply.toString().equals("+QUEUED")) {
                queued.add(line);
            }
            replies.add(
                    line.equals("EXEC") && reply.type() == '*'
                            ? IntStream.range(0, reply.elements().size())
                                    .mapToObj(i -> comparable(
                                            queued.get(i), reply.elements().get(i)))
                                    .toList()
                                    .toString()
                            : comparable(line, reply));
        }
        return replies;
    }

    private static String comparable(String line, Parsed reply) {
        String name = line.split(" ")[0];
        if (name.matches("P?TTL") && reply.type() == ':' && !reply.text().startsWith("-")) {
            double gap = RandomCommands.GAP_SECONDS * (name.equals("TTL") ? 1 : 1000);
            return "about " + Math.round(Long.parseLong(reply.text()) / gap) + " gaps";
        }
        if (reply.type() != '*') {
            return reply.toString();
        }
        return switch (name) {
            case "TIME" -> reply.toString().replaceAll("[0-9]+", "#");
            case "KEYS" -> sorted(reply);
            case "SCAN" ->
                reply.elements().get(0) + " " + sorted(reply.elements().get(1));
            default -> reply.toString();
        };
    }

    private static String sorted(Parsed keys) {
        return keys.elements().stream().map(Parsed::toString).sorted().toList().toString();
    }
}
