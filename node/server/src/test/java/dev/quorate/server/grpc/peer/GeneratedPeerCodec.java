package dev.quorate.server.grpc.peer;

import dev.quorate.core.operation.Contest;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.Ballots;
import dev.quorate.proto.peer.v1.OfferOutcome;
import dev.quorate.proto.peer.v1.Offered;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Read;
import dev.quorate.proto.peer.v1.ReadReply;
import dev.quorate.proto.peer.v1.Replicate;
import dev.quorate.proto.peer.v1.ReplicateCause;
import dev.quorate.proto.peer.v1.Replicated;
import dev.quorate.proto.peer.v1.StoreEntry;
import dev.quorate.proto.peer.v1.Vote;
import dev.quorate.proto.peer.v1.Voted;
import dev.quorate.server.grpc.ProtoValues;
import java.time.Duration;

/** Converts through the generated classes, as the reference for the messages that have their own code, and for tests that play a peer. */
final class GeneratedPeerCodec {
    private static final String OUTCOME = "OFFER_OUTCOME_";
    private static final Replicated REPLICATED = Replicated.getDefaultInstance();

    private GeneratedPeerCodec() {}

    static PeerOperation operation(long id, PeerRequest request, Duration timeout) {
        PeerOperation.Builder operation =
                PeerOperation.newBuilder().setId(id).setTimeoutMicros((int) (timeout.toNanos() / 1000));
        if (request instanceof PeerRequest.Replicate replicate) {
            operation.setReplicate(replicate(replicate));
        } else if (request instanceof PeerRequest.Offer offer) {
            operation.setReplicate(replicate(offer.write()).toBuilder()
                    .setOfferedAttempt(offer.attempt())
                    .setOfferAgeMillis(offer.ageMillis()));
        } else if (request instanceof PeerRequest.Read read) {
            Read.Builder message = Read.newBuilder()
                    .setKey(PeerCodec.key(read.key()))
                    .setStandingFor(PeerCodec.number(read.standingFor()))
                    .setRowEpoch(read.rowEpoch())
                    .setForTouch(read.forTouch());
            MoveAttempt handover = read.moveAttempt();
            if (handover != null) {
                message.setHandover(PeerCodec.handover(handover));
            }
            operation.setRead(message);
        } else if (request instanceof PeerRequest.Vote vote) {
            operation.setVote(message(vote));
        } else if (request instanceof PeerRequest.StoreEntry entry) {
            operation.setStoreEntry(StoreEntry.newBuilder()
                    .setKey(PeerCodec.key(entry.key()))
                    .setObject(ProtoValues.wrap(entry.object().encoded()))
                    .setRowEpoch(entry.rowEpoch())
                    .setAsOf(entry.asOf())
                    .setForBuild(entry.forBuild()));
        } else {
            operation.mergeFrom(PeerCodec.operation(request));
        }
        return operation.build();
    }

    static PeerRequest request(PeerOperation operation) {
        return switch (operation.getOpCase()) {
            case REPLICATE -> replicate(operation.getReplicate());
            case READ ->
                new PeerRequest.Read(
                        PeerCodec.key(operation.getRead().getKey()),
                        PeerCodec.node(operation.getRead().getStandingFor()),
                        operation.getRead().getRowEpoch(),
                        operation.getRead().hasHandover()
                                ? PeerCodec.handover(operation.getRead().getHandover())
                                : null,
                        operation.getRead().getForTouch());
            case VOTE -> request(operation.getVote());
            case STORE_ENTRY -> {
                StoreEntry entry = operation.getStoreEntry();
                yield new PeerRequest.StoreEntry(
                        PeerCodec.key(entry.getKey()),
                        PeerCodec.object(entry.getObject()),
                        entry.getRowEpoch(),
                        entry.getAsOf(),
                        entry.getForBuild());
            }
            default -> PeerCodec.request(operation);
        };
    }

    static PeerAnswer answer(long id, PeerReply reply) {
        PeerAnswer.Builder answer = PeerAnswer.newBuilder().setId(id);
        if (reply instanceof PeerReply.Replicated stored) {
            answer.setReplicated(
                    stored.contest() == Contest.UNKNOWN
                            ? REPLICATED
                            : Replicated.newBuilder()
                                    .setAlone(stored.contest() == Contest.ALONE)
                                    .setBeside(stored.contest() == Contest.CONTESTED)
                                    .build());
        } else if (reply instanceof PeerReply.Offered offered) {
            answer.setOffered(Offered.newBuilder().setOutcome(OfferOutcome.valueOf(OUTCOME + offered)));
        } else if (reply instanceof PeerReply.ReadReply read) {
            ReadReply.Builder message = ReadReply.newBuilder();
            if (read.object() != null) {
                message.setObject(ProtoValues.wrap(read.object().encoded()));
            }
            answer.setRead(message);
        } else if (reply instanceof PeerReply.VoteCast vote) {
            answer.setVoted(message(vote));
        } else {
            answer.mergeFrom(PeerCodec.answer(reply));
        }
        return answer.build();
    }

    static PeerReply reply(PeerAnswer answer) {
        return switch (answer.getAnswerCase()) {
            case OFFERED ->
                switch (answer.getOffered().getOutcome()) {
                    case OFFER_OUTCOME_TAKEN -> PeerReply.Offered.TAKEN;
                    case OFFER_OUTCOME_TAKEN_UNDER_OLD_ROW -> PeerReply.Offered.TAKEN_UNDER_OLD_ROW;
                    case OFFER_OUTCOME_REPEATED -> PeerReply.Offered.REPEATED;
                    case OFFER_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                        throw new IllegalArgumentException("an offer with no known outcome");
                };
            case REPLICATED ->
                new PeerReply.Replicated(PeerCodec.contest(
                        answer.getReplicated().getAlone(),
                        answer.getReplicated().getBeside()));
            case READ ->
                new PeerReply.ReadReply(
                        answer.getRead().hasObject()
                                ? PeerCodec.object(answer.getRead().getObject())
                                : null);
            case VOTED -> reply(answer.getVoted());
            default -> PeerCodec.reply(answer);
        };
    }

    private static Replicate replicate(PeerRequest.Replicate request) {
        Replicate.Builder message = Replicate.newBuilder()
                .setKey(PeerCodec.key(request.key()))
                .setObject(ProtoValues.wrap(request.object().encoded()))
                .setCause(
                        switch (request.cause()) {
                            case CLIENT -> ReplicateCause.REPLICATE_CAUSE_CLIENT;
                            case READ_REPAIR -> ReplicateCause.REPLICATE_CAUSE_READ_REPAIR;
                            case HINT -> ReplicateCause.REPLICATE_CAUSE_HINT;
                            case ANTI_ENTROPY -> ReplicateCause.REPLICATE_CAUSE_ANTI_ENTROPY;
                            case LINK -> ReplicateCause.REPLICATE_CAUSE_LINK;
                        })
                .setHintFor(PeerCodec.number(request.hintFor()))
                .setExpiresAt(request.expiresAtHybridTime())
                .setAsOf(request.asOf())
                .setConditional(request.conditional())
                .setChangedSeconds(request.changedSeconds())
                .setCall(request.call())
                .setOverwrites(request.overwrites())
                .setRowEpoch(request.rowEpoch());
        MoveAttempt handover = request.moveAttempt();
        if (handover != null) {
            message.setHandover(PeerCodec.handover(handover));
        }
        return message.build();
    }

    private static PeerRequest replicate(Replicate message) {
        PeerRequest.Cause cause = switch (message.getCause()) {
            case REPLICATE_CAUSE_CLIENT -> PeerRequest.Cause.CLIENT;
            case REPLICATE_CAUSE_READ_REPAIR -> PeerRequest.Cause.READ_REPAIR;
            case REPLICATE_CAUSE_HINT -> PeerRequest.Cause.HINT;
            case REPLICATE_CAUSE_ANTI_ENTROPY -> PeerRequest.Cause.ANTI_ENTROPY;
            case REPLICATE_CAUSE_LINK -> PeerRequest.Cause.LINK;
            case REPLICATE_CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("an object sent for no known cause");
        };
        PeerRequest.Replicate write = new PeerRequest.Replicate(
                PeerCodec.key(message.getKey()),
                PeerCodec.object(message.getObject()),
                cause,
                PeerCodec.node(message.getHintFor()),
                message.getExpiresAt(),
                message.getRowEpoch(),
                message.hasHandover() ? PeerCodec.handover(message.getHandover()) : null,
                message.getAsOf(),
                message.getConditional(),
                PeerCodec.notNegative(message.getChangedSeconds()),
                message.getCall(),
                message.getOverwrites());
        return message.getOfferedAttempt() == 0
                ? write
                : new PeerRequest.Offer(
                        write,
                        PeerCodec.notNegative(message.getOfferedAttempt()),
                        PeerCodec.notNegative(message.getOfferAgeMillis()));
    }

    private static Vote message(PeerRequest.Vote request) {
        Vote.Builder message = Vote.newBuilder()
                .setKey(PeerCodec.key(request.key()))
                .setRowEpoch(request.rowEpoch())
                .setAsOf(request.asOf())
                .setAddsValue(request.addsValue())
                .setIndexesSince(request.indexesSince());
        if (request.object() != null) {
            message.setObject(ProtoValues.wrap(request.object().encoded()));
        }
        if (request.knownBallot() != PeerRequest.Vote.BALLOTS_ONLY) {
            message.setKnownBallot(request.knownBallot());
        }
        return message.build();
    }

    private static PeerRequest.Vote request(Vote message) {
        return new PeerRequest.Vote(
                PeerCodec.key(message.getKey()),
                message.hasObject() ? VoteFields.register(ProtoValues.copyOf(message.getObject())) : null,
                message.getRowEpoch(),
                message.getAsOf(),
                message.hasKnownBallot() ? VoteFields.ballot(message.getKnownBallot()) : PeerRequest.Vote.BALLOTS_ONLY,
                message.getAddsValue(),
                IndexMessageCodec.ringVersion(message.getIndexesSince()));
    }

    private static Voted message(PeerReply.VoteCast vote) {
        Voted.Builder message = Voted.newBuilder()
                .setPromised(vote.before().promised())
                .setAccepted(vote.before().accepted());
        if (vote.object() != null) {
            message.setObject(ProtoValues.wrap(vote.object().encoded()));
        }
        return message.build();
    }

    private static PeerReply.VoteCast reply(Voted message) {
        return new PeerReply.VoteCast(
                new Ballots(VoteFields.ballot(message.getPromised()), VoteFields.ballot(message.getAccepted())),
                message.hasObject() ? VoteFields.register(ProtoValues.copyOf(message.getObject())) : null);
    }
}
