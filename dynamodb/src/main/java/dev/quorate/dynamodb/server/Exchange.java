package dev.quorate.dynamodb.server;

import dev.quorate.dynamodb.calls.Calls;
import dev.quorate.dynamodb.calls.Client;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/** One request from its accepted head to its sent answer: it reserves the memory, checks the signature and runs the call. Confined to the loop. */
final class Exchange implements Client {
    private final Services services;
    private final Request request;
    private final ByteBufAllocator buffers;
    private final Runnable wake;
    private Admission.@Nullable Ticket ticket;
    private @Nullable Answer answer;
    private long countedBytes;
    private boolean isRunning;
    private boolean lacksRoom;
    private boolean isRepetition;
    private boolean isGone;

    /** @param wake must only schedule its work */
    Exchange(Services services, Request request, ByteBufAllocator buffers, Runnable wake) {
        this.services = services;
        this.request = request;
        this.buffers = buffers;
        this.wake = wake;
    }

    /**
     * Whether the body may grow by so much now.
     *
     * @throws Rejection after too long a wait
     */
    boolean takes(int moreBytes) {
        if (ticket == null && !request.staysSmall(moreBytes)) {
            ticket = services.reserve(request, request.bytesBeforeBody(), wake);
        }
        return !waits();
    }

    /** @throws Rejection if the body becomes too large */
    void append(ByteBuf piece) {
        request.append(piece);
        // Calls take what they parse from this budget, so batches that have room of their own must not fill it.
        int bytes = request.isBulk(request.bytesBeforeBody()) ? 0 : piece.readableBytes();
        countedBytes += bytes;
        services.resources.requests().take(bytes);
    }

    /** @throws Rejection if the signature is wrong */
    void bodyEnded() {
        Signatures.Claim claim = request.claim();
        if (services.signatures != null && claim != null) {
            services.signatures.verify(claim, request.body());
        }
        long bytes = ticket == null ? request.bytesBeforeCall() : 0;
        if (bytes > 0) {
            ticket = services.reserve(request, bytes, wake);
        }
    }

    /**
     * Starts the call once it has its memory, and returns its answer once it has one.
     *
     * @throws Rejection after too long a wait
     */
    @Nullable
    Answer advance() {
        if (!hasStarted() && !waits()) {
            isRunning = true;
            services.runningCalls++;
            var unused = services.operations
                    .call(request.operation(), request.handOver(), this)
                    .whenComplete(this::ended);
        }
        Answer ready = answer;
        answer = null;
        return ready;
    }

    /** If not, the request can still be refused. */
    boolean hasStarted() {
        return isRunning || answer != null;
    }

    boolean isWaiting() {
        return ticket != null && !ticket.isGranted();
    }

    boolean keepsOthersWaiting() {
        return ticket != null && ticket.keepsOthersWaiting();
    }

    /** Gives the memory back; that of a running call when it ends. */
    void close() {
        isGone = true;
        if (!isRunning) {
            releaseTicket();
            releaseBody();
            if (answer != null) {
                answer.releaseBody();
                answer = null;
            }
        }
    }

    @Override
    public boolean isGone() {
        return isGone;
    }

    @Override
    public String host() {
        return request.host();
    }

    @Override
    public boolean hasRoomFor(long answerBytes) {
        lacksRoom |= ticket != null && request.isRepeatable() && !isRepetition && !ticket.growsTo(answerBytes);
        return !lacksRoom;
    }

    private boolean waits() {
        return ticket != null && ticket.waits();
    }

    private void ended(Json.@Nullable Content result, @Nullable Throwable failure) {
        isRunning = false;
        services.runningCalls--;
        if (isGone) {
            close();
        } else if (lacksRoom) {
            repeat();
        } else {
            // At once, because the step that has read an item counts its memory no longer.
            keep(encoded(result, failure));
        }
        wake.run();
    }

    private Answer encoded(Json.@Nullable Content result, @Nullable Throwable failure) {
        try {
            return result == null ? Answer.of(buffers, errorOf(failure)) : Answer.of(buffers, Answer.OK, result);
        } catch (RuntimeException | OutOfMemoryError defect) {
            return Answer.of(buffers, errorOf(defect));
        }
    }

    private DynamoException errorOf(@Nullable Throwable failure) {
        if (failure instanceof DynamoException error) {
            return error;
        }
        Refusal defect = Refusals.of(failure == null ? new IllegalStateException() : failure);
        services.resources.refusals().record(defect);
        return Calls.errorOf(defect);
    }

    private void keep(Answer encoded) {
        long bytes = encoded.bodyBytes();
        if (bytes > Request.SMALL_BYTES && ticket == null && request.isRepeatable()) {
            ticket = services.reserve(request, bytes, wake);
            if (!ticket.isGranted()) {
                encoded.releaseBody();
                services.repeatedReads++;
                return;
            }
        }
        answer = encoded;
        request.dropBody();
        releaseBody();
        if (bytes <= Request.SMALL_BYTES) {
            releaseTicket();
        } else if (ticket != null) {
            ticket.resize(bytes);
        }
    }

    private void repeat() {
        lacksRoom = false;
        isRepetition = true;
        services.repeatedReads++;
        releaseTicket();
        ticket = services.reserve(request, Request.MAX_ANSWER_BYTES, wake);
    }

    private void releaseTicket() {
        if (ticket != null) {
            ticket.release();
            ticket = null;
        }
    }

    private void releaseBody() {
        services.resources.requests().release(countedBytes);
        countedBytes = 0;
    }
}
