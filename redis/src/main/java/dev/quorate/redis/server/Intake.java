package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Budget;
import dev.quorate.gateway.server.Patience;
import dev.quorate.gateway.steps.Loop;
import dev.quorate.redis.protocol.RequestDecoder;
import dev.quorate.redis.steps.Job;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decodes the input of one connection into jobs, as far as memory allows. A connection with unanswered commands simply waits for them. One without waits for
 * the others, but only until the deadline, since they may all hold half a command and wait too. A client gets a limited time for AUTH, for the rest of a
 * command and for the rest of a transaction. Confined to the loop.
 */
final class Intake {
    /** A connection without unanswered commands may always hold this much, so that others' large commands cannot stop its small ones. */
    private static final int SMALL_BYTES = 8 << 10;

    /** One connection gets at most this part of the budget, and one more command. */
    private static final int SHARES = 4;

    private static final int MOST_JOBS_BEFORE_AUTH = 16;

    /** What a job takes on the heap beside its arguments, and each of its tasks while that runs. For a short command, that is several times as much as they do. */
    private static final int JOB_BYTES = 512;

    private static final int TASK_BYTES = 256;

    private static final Refusal LATE_AUTH = new Refusal(
            Refusal.Kind.NO_PASSWORD,
            "no AUTH within " + Patience.SECONDS + " seconds",
            "Authentication required within " + Patience.SECONDS + " seconds.");
    private static final Refusal LATE_COMMAND = new Refusal(
            Refusal.Kind.MALFORMED,
            "half a command for " + Patience.SECONDS + " seconds",
            "the command was not complete after " + Patience.SECONDS + " seconds; nothing was written");
    private static final Refusal LATE_EXEC = Refusal.limit(
            "the time of a transaction",
            "the transaction was open for more than the limit of " + Patience.SECONDS + " seconds");

    private final Services services;
    private final Session session;
    private final Pipeline pipeline;
    private final Runnable wake;
    private final RequestDecoder decoder;
    private final Deque<ByteBuf> input = new ArrayDeque<>();
    private final Patience forAuth = new Patience();
    private final Patience forCommand = new Patience();
    private final Patience forExec = new Patience();

    /** All that the connection holds of the budget. The next two are parts of it. */
    private long heldBytes;

    private long partialBytes;
    private long transactionBytes;
    private boolean waits;
    private long waitsUntilNanos;
    private boolean hasAllInput;
    private boolean ended;

    Intake(Services services, Session session, Pipeline pipeline, Runnable wake) {
        this.services = services;
        this.session = session;
        this.pipeline = pipeline;
        this.wake = wake;
        this.decoder = new RequestDecoder(services.settings().sizeLimit(), this::reserve, session::skipped);
    }

    void add(ByteBuf bytes) {
        if (ended) {
            bytes.release();
        } else {
            input.add(bytes);
        }
    }

    boolean hasInput() {
        return !input.isEmpty();
    }

    /** The client has closed its sending side. Its complete commands still become jobs. */
    void noMoreInput() {
        hasAllInput = true;
    }

    /** Whether no further job will come. */
    boolean hasEnded() {
        return ended;
    }

    void decode() {
        while (!input.isEmpty() && hasRoomForJob()) {
            ByteBuf bytes = input.getFirst();
            ByteBuffer view = bytes.nioBuffer();
            int available = view.remaining();
            RequestDecoder.Event event = decoder.next(view, session.isAuthenticated());
            if (!bytes.skipBytes(available - view.remaining()).isReadable()) {
                input.remove().release();
            }
            if (event == RequestDecoder.Wait.FOR_MEMORY && goesOnWaiting()) {
                return;
            }
            handle(event);
        }
        if (hasAllInput && input.isEmpty() && !ended) {
            end();
        }
    }

    /** While input waits here, the gateway is the slow one, so that time counts only against a client without the password. */
    void secondPassed() {
        if (ended) {
            return;
        }
        if (!session.isAuthenticated() && forAuth.runsOut()) {
            endWith(LATE_AUTH);
        } else if (input.isEmpty() && partialBytes > 0 && forCommand.runsOut()) {
            // It cannot be skipped: after a lost MULTI or SELECT, the next commands would do something else.
            endWith(LATE_COMMAND);
        } else if (input.isEmpty() && transactionBytes > 0 && forExec.runsOut()) {
            abortTransaction(LATE_EXEC);
        } else if (input.isEmpty() && pipeline.size() == 0) {
            session.idleSecondPassed();
        }
    }

    /** Drops the input that is not decoded, and all that follows. */
    void end() {
        ended = true;
        input.forEach(ByteBuf::release);
        input.clear();
        services.requests().stopWaiting(wake);
        // A timer may keep this object for a while, so what the budget gets back must really be dropped.
        decoder.skipRequest();
        session.end();
        release(partialBytes + transactionBytes);
        partialBytes = 0;
        transactionBytes = 0;
    }

    void release(long bytes) {
        heldBytes -= bytes;
        services.requests().release(bytes);
    }

    private boolean hasRoomForJob() {
        int jobs = pipeline.size();
        return jobs == 0
                || (jobs < (session.isAuthenticated() ? Pipeline.MOST_JOBS : MOST_JOBS_BEFORE_AUTH)
                        && services.requests().hasRoom(0));
    }

    private void endWith(Refusal lastReply) {
        enqueue(session.refuse(lastReply));
        end();
        wake.run();
    }

    private void abortTransaction(Refusal replyToExec) {
        session.abortTransaction(replyToExec);
        release(transactionBytes);
        transactionBytes = 0;
    }

    private void handle(RequestDecoder.Event event) {
        if (event instanceof RequestDecoder.Request request) {
            enqueue(session.handle(request));
        } else if (event instanceof RequestDecoder.Oversized oversized) {
            enqueue(session.refuse(Refusal.limit("the size of a command", oversized.cause())));
        } else if (event instanceof RequestDecoder.Malformed malformed) {
            enqueue(session.refuse(new Refusal(Refusal.Kind.MALFORMED, malformed.cause(), malformed.cause())));
        } else if (event == RequestDecoder.Wait.FOR_MEMORY) {
            stopWaitingForMemory();
        }
        if (event instanceof RequestDecoder.Malformed || session.hasQuit()) {
            end();
        }
    }

    private void stopWaitingForMemory() {
        Refusal refusal = new Refusal(
                Refusal.Kind.BUSY,
                "memory for commands",
                "other commands hold " + services.requests().usedBytes() + " of the gateway's "
                        + services.requests().limitBytes() + " bytes for commands; nothing was written");
        if (transactionBytes > 0) {
            // The command may be the EXEC, which must end the transaction. Without the queued ones, it has room.
            abortTransaction(refusal);
        } else {
            decoder.skipRequest();
            enqueue(session.refuse(refusal));
        }
    }

    private void enqueue(Job job) {
        long bytes = partialBytes + transactionBytes;
        partialBytes = 0;
        transactionBytes = session.holdsRequests() ? bytes : 0;
        waits = false;
        forCommand.renew();
        if (transactionBytes == 0) {
            forExec.renew();
        }
        long jobBytes = JOB_BYTES + (long) TASK_BYTES * Math.min(job.width(), Pipeline.WIDEST_WINDOW);
        take(jobBytes);
        pipeline.add(job, session.protocol(), jobBytes + bytes - transactionBytes);
    }

    private boolean reserve(long bytes) {
        Budget budget = services.requests();
        long wantedBytes = transactionBytes + partialBytes + bytes;
        if (transactionBytes > 0 && wantedBytes > budget.limitBytes()) {
            // The connection would wait for its own memory, and then be told to try again.
            abortTransaction(Refusal.limit(
                    "the size of a transaction",
                    "the transaction takes at least " + wantedBytes + " bytes of memory, more than all "
                            + budget.limitBytes() + " that the gateway has for commands"));
        }
        boolean allowed = pipeline.size() == 0
                ? budget.hasRoom(bytes) || heldBytes + bytes <= SMALL_BYTES
                : budget.hasRoom(bytes) && heldBytes < budget.limitBytes() / SHARES;
        if (allowed) {
            take(bytes);
            partialBytes += bytes;
        }
        return allowed;
    }

    private void take(long bytes) {
        heldBytes += bytes;
        services.requests().take(bytes);
    }

    private boolean goesOnWaiting() {
        if (pipeline.size() > 0) {
            return true;
        }
        Loop loop = services.loop();
        if (!waits) {
            long patienceNanos = services.settings().server().deadline().toNanos();
            waits = true;
            waitsUntilNanos = loop.nanos() + patienceNanos;
            loop.after(patienceNanos, wake);
        }
        services.requests().awaitRoom(wake);
        return loop.nanos() - waitsUntilNanos < 0;
    }
}
