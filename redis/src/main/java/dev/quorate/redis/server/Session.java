package dev.quorate.redis.server;

import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.commands.Glob;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.commands.ScanQuery;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.protocol.RequestDecoder;
import dev.quorate.redis.protocol.SizeLimit;
import dev.quorate.redis.steps.Job;
import dev.quorate.redis.steps.PlanJob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the requests of one connection into jobs, as they arrive. What a command changes about the connection, such as its database, therefore holds for the
 * next one, even while earlier jobs are still running. Confined to the loop.
 */
final class Session {
    private static final Reply QUEUED = new Reply.Status("QUEUED");
    private static final List<Command> WITHOUT_PASSWORD = List.of(Command.AUTH, Command.HELLO, Command.QUIT);

    private final Services services;
    private final Handshake handshake;
    private final RefusedChanges refusedChanges = new RefusedChanges();
    private int database;
    private @Nullable Transaction transaction;
    private boolean hasQuit;

    Session(Services services, long id) {
        this.services = services;
        this.handshake = new Handshake(id, services.settings().passwords());
    }

    Protocol protocol() {
        return handshake.protocol();
    }

    boolean isAuthenticated() {
        return handshake.isAuthenticated();
    }

    /** After QUIT, or a refusal that the connection cannot survive. */
    boolean hasQuit() {
        return hasQuit;
    }

    /** Whether an open transaction still needs the memory of requests that are answered already. */
    boolean holdsRequests() {
        return transaction != null && !transaction.isAborted();
    }

    void discardTransaction() {
        transaction = null;
    }

    /** Drops the queued commands. The transaction stays open, since the client's next commands still belong to it. */
    void abortTransaction(Refusal replyToExec) {
        if (transaction != null) {
            transaction.abort(replyToExec);
        }
    }

    Job handle(RequestDecoder.Request request) {
        services.counts().commands++;
        try {
            Command command = Command.of(request.arguments());
            if (!WITHOUT_PASSWORD.contains(command)) {
                handshake.requirePassword("Authentication required.");
            }
            requireSize(command, request);
            return transaction == null || command == Command.QUIT
                    ? run(command, request.arguments())
                    : continueTransaction(transaction, command, request);
        } catch (CommandError error) {
            return fail(error.reply());
        } catch (Refusal refusal) {
            hasQuit |= refusedChanges.note(request.arguments(), database, isAsNew());
            return refuse(refusal);
        }
    }

    /** The decoder has dropped a command with this name. */
    void skipped(Bytes name) {
        refusedChanges.noteSkipped(name);
    }

    private boolean isAsNew() {
        return database == 0 && transaction == null && handshake.isAsNew();
    }

    Job refuse(Refusal refusal) {
        return fail(services.refusals().record(refusal));
    }

    /** The decoder knows no commands, so it lets any have the size of a bulk call. */
    private static void requireSize(Command command, RequestDecoder.Request request) {
        String excess = command.isBulk()
                ? null
                : SizeLimit.ORDINARY.excess(
                        request.wireBytes(), request.arguments().size());
        if (excess != null) {
            throw Refusal.limit("the size of a command", "the command " + excess);
        }
    }

    private Job fail(Reply error) {
        if (transaction != null) {
            transaction.abort();
        }
        return Job.of(error);
    }

    private Job run(Command command, List<Bytes> request) {
        if (hasPlan(command)) {
            return jobOf(command, plan(command, request));
        }
        List<Bytes> arguments = request.subList(1, request.size());
        return switch (command) {
            case SCAN -> {
                refusedChanges.requireUsableKeys();
                yield services.scans().scan(database, ScanQuery.of(request));
            }
            case KEYS, FLUSHDB, FLUSHALL -> onAllKeys(command, arguments);
            case MULTI -> {
                transaction = new Transaction(services.settings().sizeLimit());
                yield Job.of(Reply.OK);
            }
            case EXEC, DISCARD -> throw new CommandError("ERR " + command.title() + " without MULTI");
            case HELLO -> Job.of(handshake.hello(request));
            case AUTH -> Job.of(handshake.auth(request));
            case SELECT -> Job.of(select(arguments.get(0)));
            case QUIT -> {
                hasQuit = true;
                yield Job.of(Reply.OK);
            }
            case INFO -> Job.of(Handshake.info(arguments));
            case CLIENT_SETNAME -> Job.of(Handshake.setName(arguments.get(1)));
            case CLIENT_SETINFO -> Job.of(Handshake.setInfo(arguments.get(1), arguments.get(2)));
            case FUNCTION_FLUSH -> Job.of(flushFunctions(arguments));
            default -> throw new IllegalStateException(command + " has no handler");
        };
    }

    private Job continueTransaction(Transaction open, Command command, RequestDecoder.Request request) {
        if (command == Command.MULTI) {
            // Unlike other errors, this one leaves the transaction intact.
            return Job.of(new Reply.Failure("ERR MULTI calls can not be nested"));
        }
        if (command == Command.EXEC || command == Command.DISCARD) {
            transaction = null;
            boolean watched = refusedChanges.endTransaction();
            return command == Command.EXEC ? execute(open, watched) : Job.of(Reply.OK);
        }
        if (!hasPlan(command)) {
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    command.title() + " in a transaction",
                    "the Quorate gateway does not serve " + command.title() + " in a transaction; nothing was written");
        }
        open.add(command, request);
        return Job.of(QUEUED);
    }

    private Job execute(Transaction ended, boolean watched) {
        Refusal cause = ended.cause();
        if (cause != null) {
            throw cause;
        }
        if (ended.isAborted()) {
            throw new CommandError("EXECABORT Transaction discarded because of previous errors.");
        }
        if (watched) {
            // Not the nil of a changed key, after which clients try again without end.
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    "EXEC after a refused WATCH",
                    "the transaction depends on a WATCH, which the Quorate gateway does not serve;"
                            + " nothing was written. Compare and write in one script instead");
        }
        List<Plan> plans = ended.queued().stream()
                .map(queued -> plan(queued.command(), queued.request()))
                .toList();
        return jobOf(Command.MULTI, Plan.transaction(plans));
    }

    private static boolean hasPlan(Command command) {
        return command.isPure() || command.group() == Command.Group.SCRIPTS;
    }

    private Plan plan(Command command, List<Bytes> request) {
        try {
            return command.isPure() ? command.plan(request) : services.scripts().plan(command, request);
        } catch (CommandError error) {
            return Plan.of(error.reply());
        }
    }

    private Job jobOf(Command command, Plan plan) {
        for (Plan.Part part : plan.parts()) {
            if (part.key() != null) {
                refusedChanges.requireUsableKeys();
                break;
            }
        }
        Job job = new PlanJob(services.steps(), database, plan);
        if (job.tasks() > 1) {
            requireIndependentKeys(command, "has " + job.tasks() + " keys");
        }
        return job;
    }

    private Job onAllKeys(Command command, List<Bytes> arguments) {
        refusedChanges.requireUsableKeys();
        requireIndependentKeys(command, "uses all keys");
        if (command == Command.KEYS) {
            return services.scans().keys(database, new Glob(arguments.get(0)));
        }
        if (!isFlushMode(arguments)) {
            throw CommandError.syntax();
        }
        return command == Command.FLUSHDB
                ? services.scans().flush(database, database)
                : services.scans().flush(0, services.databases() - 1);
    }

    private void requireIndependentKeys(Command command, String fact) {
        if (!services.settings().independentKeys()) {
            throw new Refusal(
                    Refusal.Kind.SEVERAL_KEYS,
                    command.title() + " without --independent-keys",
                    command.title() + " " + fact
                            + ", and Quorate is atomic only for one; nothing was written. If the application needs"
                            + " neither atomicity nor order between keys, start kvctl redis with --independent-keys");
        }
    }

    /** There are no functions, but Redis's test suite flushes them. */
    private static Reply flushFunctions(List<Bytes> arguments) {
        if (arguments.size() > 2) {
            throw new CommandError("ERR unknown subcommand or wrong number of arguments for '"
                    + arguments.get(0).excerpt() + "'. Try FUNCTION HELP.");
        }
        if (!isFlushMode(arguments.subList(1, arguments.size()))) {
            throw new CommandError("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        }
        return Reply.OK;
    }

    private static boolean isFlushMode(List<Bytes> options) {
        return options.isEmpty()
                || (options.size() == 1
                        && List.of("sync", "async").contains(options.get(0).asWord()));
    }

    private Reply select(Bytes number) {
        long wanted = CommandError.number(number);
        if (wanted < 0 || wanted >= services.databases()) {
            // The text is that of Redis, but the operator has to learn of it.
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED, "SELECT of a database without a --bucket", "DB index is out of range");
        }
        database = (int) wanted;
        refusedChanges.selected();
        return Reply.OK;
    }
}
