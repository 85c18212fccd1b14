package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.check.RecordedRead;
import dev.quorate.simulation.check.RecordedRead.Occasion;
import dev.quorate.simulation.check.RecordedWrite;
import dev.quorate.simulation.check.RecordedWrite.Trait;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.Situation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client thread. It makes one operation at a time, and remembers the contexts that it receives in any cluster. */
final class SimClient {
    /** A context as a client received it, with the writes that it covers as far as the client knows. */
    record Token(Bytes bytes, Seen seen) {}

    /** Is called once at the end of an operation. */
    interface Ending {
        void ended(boolean acknowledged);
    }

    private final String name;
    private final Stage stage;
    private final ClientChannel channel;
    private final long endNanos;
    private final Map<Integer, List<Token>> everyonesTokens;
    private final ArrayDeque<ClientOp> waiting = new ArrayDeque<>();
    private final Map<Integer, Token> lastWrite = new TreeMap<>();

    /** The contexts of the last answers that this client received, by key. */
    private final Map<Integer, Token> lastContexts = new TreeMap<>();

    private boolean busy;
    private String lastFailure = "";
    private boolean lastOverwrote;

    SimClient(int number, Stage stage, Map<Integer, List<Token>> everyonesTokens) {
        this.name = "client" + number;
        this.stage = stage;
        this.channel = new ClientChannel(stage.fleet(), number);
        this.endNanos = stage.world().now() + stage.fleet().first().setup().chaosNanos();
        this.everyonesTokens = everyonesTokens;
    }

    /** The reason for the last failed write, for messages. */
    String lastFailure() {
        return lastFailure;
    }

    /** Whether the last write that was acknowledged reported {@code overwrote}. */
    boolean lastOverwrote() {
        return lastOverwrote;
    }

    void schedule(ClientOp operation) {
        channel.after(operation.atNanos(), () -> {
            waiting.add(operation);
            next();
        });
    }

    private void next() {
        if (busy) {
            return;
        }
        ClientOp operation = waiting.poll();
        if (operation == null || stage.world().now() > endNanos) {
            return;
        }
        busy = true;
        begin(operation);
    }

    private void done(boolean acknowledged) {
        busy = false;
        next();
    }

    private void begin(ClientOp operation) {
        int key = operation.key();
        int node = operation.node();
        switch (operation.kind()) {
            case GET -> get(operation, Occasion.USUAL, token -> done(token != null));
            case READ_MODIFY_WRITE, READ_AND_DELETE -> readAndWrite(operation, this::done);
            case BLIND_PUT, BLIND_DELETE -> plainWrite(operation, carries(operation), this::done);
            case PUT_IF_ABSENT -> write(operation, node, null, this::done, Trait.IF_ABSENT);
            case STALE_PUT, STALE_DELETE -> write(operation, node, staleToken(operation), this::done);
            case PUT_AGAIN -> write(operation, node, lastWrite.get(key), this::done);
            case SESSION_PUT, SESSION_DELETE ->
                write(operation, node, lastContexts.get(key), this::done, Trait.IN_SESSION);
        }
    }

    private @Nullable Token staleToken(ClientOp operation) {
        List<Token> tokens = everyonesTokens.getOrDefault(operation.key(), List.of());
        if (tokens.isEmpty()) {
            return null;
        }
        int index = operation.pick() % tokens.size();
        if (index < tokens.size() - 1) {
            stage.fleet().situations().happened(Situation.STALE_CONTEXT_USED);
        }
        return tokens.get(index);
    }

    /** Half of the writes without a context come from an SDK. None does in the plans that regression seeds use. */
    private boolean carries(ClientOp operation) {
        return operation.pick() % 2 == 1
                && !stage.fleet().cluster(operation.writeIn()).deployment().equals(Deployment.PLAIN);
    }

    /** @param carries whether the context of this client's last write of the key goes with it, as from an SDK */
    void plainWrite(ClientOp operation, boolean carries, Ending end) {
        Token token = carries ? lastWrite.get(operation.key()) : null;
        if (token == null) {
            write(operation, operation.node(), null, end);
        } else {
            write(operation, operation.node(), token, end, Trait.CARRIED);
        }
    }

    void readAndWrite(ClientOp operation, Ending end) {
        get(operation, Occasion.USUAL, token -> {
            if (token == null) {
                end.ended(false);
            } else {
                write(operation, operation.otherNode(), token, end);
            }
        });
    }

    /** Reads; {@code then} receives null if that fails. */
    void get(ClientOp operation, Occasion occasion, Consumer<@Nullable Token> then) {
        stage.calls().countOperation();
        SimCluster cluster = stage.fleet().cluster(operation.readIn());
        Key key = Setup.key(operation.key());
        boolean local = operation.isLocalQuorum(cluster.deployment());
        RecordedRead recorded = new RecordedRead(
                stage.checks(), cluster, name, key, local ? RecordedRead.LOCAL_QUORUM : operation.r(), occasion);
        ClientGet get = new ClientGet(
                Bucket.DEFAULT_NAME,
                key.bytes(),
                local ? Consistency.LOCAL_QUORUM : Consistency.DEFAULT,
                local || cluster.leavesToBucket(operation.r()) ? OptionalInt.empty() : OptionalInt.of(operation.r()),
                OptionalInt.empty(),
                occasion == Occasion.USUAL ? null : Mode.STRICT);
        Duration timeout = Duration.ofNanos(operation.timeoutNanos());
        channel.call(
                cluster,
                operation.node(),
                operation.timeoutNanos(),
                process -> process.router().get(get, timeout),
                false,
                reply -> {
                    ClientAnswer answer = answerOf(reply);
                    if (answer == null) {
                        then.accept(null);
                        return;
                    }
                    Token token = new Token(answer.contextToken(), recorded.answered(operation.node(), answer));
                    channel.note(5_000_011L + recorded.values(answer).hashCode());
                    remember(operation.key(), token);
                    then.accept(token);
                });
    }

    private static @Nullable ClientAnswer answerOf(ClientChannel.Reply reply) {
        return reply instanceof ClientChannel.Reply.Answered received
                ? received.result().match(answer -> answer, failure -> null)
                : null;
    }

    private void remember(int key, Token token) {
        everyonesTokens.computeIfAbsent(key, absent -> new ArrayList<>()).add(token);
        lastContexts.put(key, token);
    }

    private void write(ClientOp operation, int node, @Nullable Token token, Ending end, Trait... more) {
        stage.calls().countOperation();
        RecordedWrite.Request request = new RecordedWrite.Request(
                "request-" + operation.number(),
                name,
                Setup.key(operation.key()),
                token == null ? null : token.seen(),
                operation.w(),
                operation.timeoutNanos(),
                traits(operation, more));
        RetriedWrite.Listener listener = new RetriedWrite.Listener() {
            @Override
            public void acknowledged(Token answered, Report report) {
                lastOverwrote = report.overwrite() != Overwrite.UNKNOWN;
                remember(operation.key(), answered);
                lastWrite.put(operation.key(), answered);
                end.ended(true);
            }

            @Override
            public void gaveUp(String reason) {
                lastFailure = reason;
                end.ended(false);
            }
        };
        Bytes context = token == null ? Bytes.EMPTY : token.bytes();
        new RetriedWrite(stage, channel, operation, request, context, listener).attempt(node);
    }

    private Set<Trait> traits(ClientOp operation, Trait... more) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        Collections.addAll(traits, more);
        if (operation.kind().deletes()) {
            traits.add(Trait.DELETE);
        } else if (operation.returnSiblings()) {
            traits.add(Trait.RETURNS_SIBLINGS);
        }
        if (operation.isLocalQuorum(stage.fleet().cluster(operation.writeIn()).deployment())) {
            traits.add(Trait.LOCAL_QUORUM);
        }
        return traits;
    }
}
