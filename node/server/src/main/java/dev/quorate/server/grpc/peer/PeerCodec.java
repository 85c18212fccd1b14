package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.StepCodec;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.GossipCodec;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.AskBuilds;
import dev.quorate.proto.peer.v1.AskHintCredits;
import dev.quorate.proto.peer.v1.AskLinkBacklog;
import dev.quorate.proto.peer.v1.AskLoad;
import dev.quorate.proto.peer.v1.ForwardGet;
import dev.quorate.proto.peer.v1.ForwardWrite;
import dev.quorate.proto.peer.v1.Forwarded;
import dev.quorate.proto.peer.v1.ForwardedFailure;
import dev.quorate.proto.peer.v1.ForwardedGet;
import dev.quorate.proto.peer.v1.ForwardedWrite;
import dev.quorate.proto.peer.v1.Gossip;
import dev.quorate.proto.peer.v1.GossipDelta;
import dev.quorate.proto.peer.v1.GossipReply;
import dev.quorate.proto.peer.v1.HintCredits;
import dev.quorate.proto.peer.v1.Inspect;
import dev.quorate.proto.peer.v1.Inspected;
import dev.quorate.proto.peer.v1.MoveBegin;
import dev.quorate.proto.peer.v1.MoveBegun;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerKey;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.PeerRefusal;
import dev.quorate.proto.peer.v1.Ping;
import dev.quorate.proto.peer.v1.ProbeFor;
import dev.quorate.proto.peer.v1.Probed;
import dev.quorate.proto.peer.v1.StepTaken;
import dev.quorate.proto.peer.v1.TakeStep;
import dev.quorate.proto.peer.v1.WokenUp;
import dev.quorate.server.grpc.ProtoValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Translates core's messages for peers to generated classes and back, except for the frequent ones, which have their own {@link PeerFields}. Objects and
 * contexts keep core's own encoding. Decoders throw {@link IllegalArgumentException} or
 * {@link dev.quorate.core.version.MalformedException} for messages that no node of this version sends.
 */
final class PeerCodec {
    private PeerCodec() {}

    /** Without the id and the timeout, which {@link WireOperation} adds. */
    static PeerOperation operation(PeerRequest request) {
        PeerOperation.Builder operation = PeerOperation.newBuilder();
        if (request instanceof PeerRequest.Inspect inspect) {
            operation.setInspect(Inspect.newBuilder().setKey(key(inspect.key())));
        } else if (request instanceof PeerRequest.FindCall question) {
            operation.setFindCall(CallCodec.encode(question));
        } else if (request instanceof PeerRequest.ForwardGet forward) {
            operation.setForwardGet(forwardGet(forward.command())
                    .setRowEpoch(forward.rowEpoch())
                    .setForLineage(forward.forLineage()));
        } else if (request instanceof PeerRequest.ForwardWrite forward) {
            operation.setForwardWrite(forwardWrite(forward.command()).setRowEpoch(forward.rowEpoch()));
        } else if (request instanceof PeerRequest.TakeStep take) {
            operation.setTakeStep(TakeStep.newBuilder()
                    .setKey(key(take.key()))
                    .setStep(ProtoValues.wrap(StepCodec.encode(take.step())))
                    .setRowEpoch(take.rowEpoch()));
        } else if (request instanceof PeerRequest.AskHintCredits asked) {
            operation.setAskHintCredits(
                    AskHintCredits.newBuilder().setKeys(asked.keys()).setBytes(asked.bytes()));
        } else if (request instanceof PeerRequest.AskLinkBacklog asked) {
            operation.setAskLinkBacklog(AskLinkBacklog.newBuilder().setCluster(asked.cluster()));
        } else if (request instanceof PeerRequest.AskLoad) {
            operation.setAskLoad(AskLoad.getDefaultInstance());
        } else if (request instanceof PeerRequest.Ping) {
            operation.setPing(Ping.getDefaultInstance());
        } else if (request instanceof PeerRequest.AskDisk) {
            operation.setPing(Ping.newBuilder().setAboutDisk(true));
        } else if (request instanceof PeerRequest.CatchUp catchUp) {
            operation.setPing(PingCodec.encode(catchUp));
        } else if (request instanceof PeerRequest.CleanStop stop) {
            operation.setPing(Ping.newBuilder().setCleanStopHeartbeat(stop.heartbeat()));
        } else if (request instanceof PeerRequest.ProbeFor probe) {
            operation.setProbeFor(ProbeFor.newBuilder().setTarget(probe.target().number()));
        } else if (request instanceof PeerRequest.GossipRound gossip) {
            operation.setGossip(Gossip.newBuilder().setDigest(ProtoValues.wrap(GossipCodec.encode(gossip.digest()))));
        } else if (request instanceof PeerRequest.GossipDelta delta) {
            operation.setGossipDelta(
                    GossipDelta.newBuilder().setNews(ProtoValues.wrap(GossipCodec.encode(delta.news()))));
        } else if (request instanceof PeerRequest.CompareRoots roots) {
            operation.setCompareRoots(AntiEntropyCodec.message(roots));
        } else if (request instanceof PeerRequest.CompareLeaves leaves) {
            operation.setCompareLeaves(AntiEntropyCodec.message(leaves));
        } else if (request instanceof PeerRequest.SyncRange range) {
            operation.setSyncRange(AntiEntropyCodec.message(range));
        } else if (request instanceof PeerRequest.StoreRecords page) {
            operation.setStoreRecords(AntiEntropyCodec.message(page));
        } else if (request instanceof PeerRequest.MoveBegin begin) {
            operation.setMoveBegin(MoveBegin.newBuilder()
                    .setSlot(begin.slot())
                    .setHandover(handover(begin.moveAttempt()))
                    .setHeld(begin.held()));
        } else if (request instanceof PeerRequest.ScanPage page) {
            operation.setScanPage(ScanCodec.message(page));
        } else if (request instanceof PeerRequest.ScanSlots slots) {
            operation.setScanSlots(ScanCodec.message(slots));
        } else if (request instanceof PeerRequest.QueryPage page) {
            operation.setQueryPage(QueryPageCodec.message(page));
        } else if (request instanceof PeerRequest.QuerySpans spans) {
            operation.setQuerySpans(QueryPageCodec.message(spans));
        } else if (request instanceof PeerRequest.ChangePage page) {
            operation.setChangePage(ChangePageCodec.message(page));
        } else if (request instanceof PeerRequest.WakeUp wakeUp) {
            operation.setWakeUp(ChangePageCodec.message(wakeUp));
        } else if (request instanceof PeerRequest.CountLocks count) {
            operation.setCountLocks(LockCountCodec.message(count));
        } else if (request instanceof PeerRequest.Reindex reindex) {
            operation.setReindex(IndexMessageCodec.message(reindex));
        } else if (request instanceof PeerRequest.AskBuilds) {
            operation.setAskBuilds(AskBuilds.getDefaultInstance());
        } else if (request instanceof PeerRequest.PassOn passOn) {
            operation.setPassOn(RelayCodec.message(passOn));
        } else if (request instanceof PeerRequest.AskRelays asked) {
            operation.setAskRelays(RelayCodec.message(asked));
        } else if (request instanceof PeerRequest.AskDelivered asked) {
            operation.setAskDelivered(RelayCodec.message(asked));
        } else if (request instanceof PeerRequest.OfCollection step) {
            LifecycleCodec.put(step, operation);
        } else if (request instanceof PeerRequest.OfTopology ofTopology) {
            RingMessageCodec.put(ofTopology, operation);
        } else {
            throw new IllegalStateException("no encoding for " + request.getClass());
        }
        return operation.build();
    }

    static PeerRequest request(PeerOperation operation) {
        return switch (operation.getOpCase()) {
            case REPLICATE, READ, VOTE, STORE_ENTRY ->
                throw new IllegalStateException(operation.getOpCase() + " has its own fields");
            case INSPECT -> new PeerRequest.Inspect(key(operation.getInspect().getKey()));
            case FIND_CALL -> CallCodec.decode(operation.getFindCall());
            case FORWARD_GET -> {
                ForwardGet get = operation.getForwardGet();
                yield new PeerRequest.ForwardGet(
                        new GetCommand(
                                key(get.getKey()),
                                positive(get.getR()),
                                notNegative(get.getPr()),
                                mode(get.getSloppy()),
                                get.getLocalQuorum(),
                                touchMillis(get),
                                QuorumLevelCodec.level(get.getLevel()),
                                get.getBlockingRepair()),
                        get.getRowEpoch(),
                        get.getForLineage());
            }
            case FORWARD_WRITE ->
                new PeerRequest.ForwardWrite(
                        command(operation.getForwardWrite()),
                        operation.getForwardWrite().getRowEpoch());
            case TAKE_STEP -> {
                TakeStep take = operation.getTakeStep();
                yield new PeerRequest.TakeStep(
                        key(take.getKey()), StepCodec.step(ProtoValues.copyOf(take.getStep())), take.getRowEpoch());
            }
            case ASK_HINT_CREDITS ->
                new PeerRequest.AskHintCredits(
                        positive(operation.getAskHintCredits().getKeys()),
                        operation.getAskHintCredits().getBytes());
            case ASK_LINK_BACKLOG ->
                new PeerRequest.AskLinkBacklog(operation.getAskLinkBacklog().getCluster());
            case ASK_LOAD -> PeerRequest.AskLoad.INSTANCE;
            case PING -> PingCodec.decode(operation.getPing());
            case PROBE_FOR ->
                new PeerRequest.ProbeFor(new NodeId(operation.getProbeFor().getTarget()));
            case GOSSIP ->
                new PeerRequest.GossipRound(GossipCodec.digest(
                        ProtoValues.copyOf(operation.getGossip().getDigest())));
            case GOSSIP_DELTA ->
                new PeerRequest.GossipDelta(GossipCodec.news(
                        ProtoValues.copyOf(operation.getGossipDelta().getNews())));
            case COMPARE_ROOTS -> AntiEntropyCodec.request(operation.getCompareRoots());
            case COMPARE_LEAVES -> AntiEntropyCodec.request(operation.getCompareLeaves());
            case STORE_RECORDS -> AntiEntropyCodec.request(operation.getStoreRecords());
            case SYNC_RANGE -> AntiEntropyCodec.request(operation.getSyncRange());
            case MOVE_BEGIN ->
                new PeerRequest.MoveBegin(
                        notNegative(operation.getMoveBegin().getSlot()),
                        handover(operation.getMoveBegin().getHandover()),
                        operation.getMoveBegin().getHeld());
            case VOUCH -> LifecycleCodec.request(operation.getVouch());
            case VOUCH_FOR_SPANS -> LifecycleCodec.request(operation.getVouchForSpans());
            case COLLECT -> LifecycleCodec.request(operation.getCollect());
            case RAISE_FLOOR ->
                new PeerRequest.RaiseFloor(operation.getRaiseFloor().getAbove());
            case SCAN_PAGE -> ScanCodec.request(operation.getScanPage());
            case SCAN_SLOTS -> ScanCodec.request(operation.getScanSlots());
            case QUERY_SPANS -> QueryPageCodec.request(operation.getQuerySpans());
            case QUERY_PAGE -> QueryPageCodec.request(operation.getQueryPage());
            case CHANGE_PAGE -> ChangePageCodec.request(operation.getChangePage());
            case WAKE_UP -> ChangePageCodec.request(operation.getWakeUp());
            case COUNT_LOCKS -> LockCountCodec.request(operation.getCountLocks());
            case REINDEX -> IndexMessageCodec.request(operation.getReindex());
            case PASS_ON -> RelayCodec.request(operation.getPassOn());
            case ASK_RELAYS -> RelayCodec.request(operation.getAskRelays());
            case ASK_DELIVERED -> RelayCodec.request(operation.getAskDelivered());
            case ASK_BUILDS -> PeerRequest.AskBuilds.INSTANCE;
            case PREPARE_RING -> RingMessageCodec.request(operation.getPrepareRing());
            case ACCEPT_RING -> RingMessageCodec.request(operation.getAcceptRing());
            case READ_ACCEPTED -> PeerRequest.ReadAccepted.INSTANCE;
            case RECALL_VOTES -> RingMessageCodec.request(operation.getRecallVotes());
            case FETCH_RING -> RingMessageCodec.request(operation.getFetchRing());
            case TELL_RING -> RingMessageCodec.request(operation.getTellRing());
            case REPORT_MOVE -> RingMessageCodec.request(operation.getReportMove());
            case OP_NOT_SET -> throw new IllegalArgumentException("a peer operation of no known kind");
        };
    }

    /** Without the id, which {@link WireAnswer} adds. */
    static PeerAnswer answer(PeerReply reply) {
        PeerAnswer.Builder answer = PeerAnswer.newBuilder();
        if (reply instanceof PeerReply.GroupListed page) {
            answer.setGroupListed(QueryPageCodec.message(page));
        } else if (reply instanceof PeerReply.GroupSummarized summarized) {
            answer.setGroupSummarized(QueryPageCodec.message(summarized));
        } else if (reply instanceof PeerReply.Inspected inspected) {
            Inspected.Builder message = Inspected.newBuilder();
            if (inspected.object() != null) {
                message.setObject(ProtoValues.wrap(inspected.object().encoded()));
            }
            inspected.hintedFor().forEach(owner -> message.addHintedFor(owner.number()));
            answer.setInspected(message);
        } else if (reply instanceof PeerReply.CallFound found) {
            answer.setCallFound(CallCodec.encode(found));
        } else if (reply instanceof PeerReply.ForwardedGet get) {
            Forwarded forwarded =
                    get.result().match(read -> forwarded(read, get.lineage()), failure -> forwarded(failure, false));
            answer.setForwarded(forwarded);
        } else if (reply instanceof PeerReply.ForwardedWrite write) {
            Forwarded forwarded = write.result().match(PeerCodec::forwarded, failure -> forwarded(failure, true));
            answer.setForwarded(forwarded);
        } else if (reply instanceof PeerReply.StepTaken taken) {
            StepTaken.Builder message = taken.result()
                    .match(
                            step -> StepTaken.newBuilder().setAnswer(ProtoValues.wrap(StepCodec.encode(step))),
                            failure -> StepTaken.newBuilder()
                                    .setFailure(forwarded(failure, false).getFailure()));
            answer.setStepTaken(message);
        } else if (reply instanceof PeerReply.HintCredits credits) {
            answer.setHintCredits(HintCredits.newBuilder()
                    .setKeys(credits.keys())
                    .setBytes(credits.bytes())
                    .setExpiresAt(credits.expiresAtHybridTime())
                    .setRetryAfterMillis((int) credits.retryAfter().toMillis()));
        } else if (reply instanceof PeerReply.Pong pong) {
            answer.setPong(PingCodec.encode(pong));
        } else if (reply instanceof PeerReply.DiskReport report) {
            answer.setPong(PingCodec.encode(report));
        } else if (reply instanceof PeerReply.CatchUpReport report) {
            answer.setPong(PingCodec.encode(report));
        } else if (reply instanceof PeerReply.LoadReported reported) {
            answer.setLoadReported(ProtoValues.wrap(reported.load()));
        } else if (reply instanceof PeerReply.Probed probed) {
            answer.setProbed(Probed.newBuilder().setAnswered(probed.answered()));
        } else if (reply instanceof PeerReply.GossipReply told) {
            GossipReply.Builder message = GossipReply.newBuilder()
                    .setNews(ProtoValues.wrap(GossipCodec.encode(told.news())))
                    .setSyncedLsn(told.syncedLsn())
                    .setAskersLsn(told.askersLsn());
            told.wanted().forEach(node -> message.addWanted(node.number()));
            answer.setGossipReply(message);
        } else if (reply instanceof PeerReply.Refused refused) {
            answer.setRefused(refusal(refused.refusal()));
        } else if (reply instanceof PeerReply.PageScanned page) {
            answer.setScanPage(ScanCodec.message(page));
        } else if (reply instanceof PeerReply.SlotsScanned slots) {
            answer.setSlotsScanned(ScanCodec.message(slots));
        } else if (reply instanceof PeerReply.RootsCompared roots) {
            answer.setRootsCompared(AntiEntropyCodec.message(roots));
        } else if (reply instanceof PeerReply.LeavesCompared leaves) {
            answer.setLeavesCompared(AntiEntropyCodec.message(leaves));
        } else if (reply instanceof PeerReply.RangeSynced range) {
            answer.setRangeSynced(AntiEntropyCodec.message(range));
        } else if (reply instanceof PeerReply.RecordsStored stored) {
            answer.setRecordsStored(AntiEntropyCodec.message(stored));
        } else if (reply instanceof PeerReply.ChangesListed page) {
            answer.setChangesListed(ChangePageCodec.message(page));
        } else if (reply instanceof PeerReply.WokenUp) {
            answer.setWokenUp(WokenUp.getDefaultInstance());
        } else if (reply instanceof PeerReply.LocksCounted counted) {
            answer.setLocksCounted(LockCountCodec.message(counted));
        } else if (reply instanceof PeerReply.BuildsReported reported) {
            answer.setBuildsReported(IndexMessageCodec.message(reported));
        } else if (reply instanceof PeerReply.RelaysReported reported) {
            answer.setRelaysReported(RelayCodec.message(reported));
        } else if (reply instanceof PeerReply.MoveBegun) {
            answer.setMoveBegun(MoveBegun.getDefaultInstance());
        } else if (!LifecycleCodec.put(reply, answer) && !RingMessageCodec.put(reply, answer)) {
            throw new IllegalStateException("no encoding for " + reply.getClass());
        }
        return answer.build();
    }

    static PeerReply reply(PeerAnswer answer) {
        return switch (answer.getAnswerCase()) {
            case REPLICATED, OFFERED, READ, VOTED ->
                throw new IllegalStateException(answer.getAnswerCase() + " has its own fields");
            case SPANS_VOUCHED -> LifecycleCodec.reply(answer.getSpansVouched());
            case VOUCHED -> LifecycleCodec.reply(answer.getVouched());
            case FLOOR_WATCHED ->
                new PeerReply.FloorWatched(
                        answer.getFloorWatched().getAbove(),
                        answer.getFloorWatched().getFloor());
            case SCAN_PAGE -> ScanCodec.reply(answer.getScanPage());
            case SLOTS_SCANNED -> ScanCodec.reply(answer.getSlotsScanned());
            case GROUP_SUMMARIZED -> QueryPageCodec.reply(answer.getGroupSummarized());
            case GROUP_LISTED -> QueryPageCodec.reply(answer.getGroupListed());
            case CHANGES_LISTED -> ChangePageCodec.reply(answer.getChangesListed());
            case WOKEN_UP -> PeerReply.WokenUp.INSTANCE;
            case LOCKS_COUNTED -> LockCountCodec.reply(answer.getLocksCounted());
            case RELAYS_REPORTED -> RelayCodec.reply(answer.getRelaysReported());
            case BUILDS_REPORTED -> IndexMessageCodec.reply(answer.getBuildsReported());
            case INSPECTED ->
                new PeerReply.Inspected(
                        answer.getInspected().hasObject()
                                ? object(answer.getInspected().getObject())
                                : null,
                        nodes(answer.getInspected().getHintedForList()));
            case CALL_FOUND -> CallCodec.decode(answer.getCallFound());
            case REFUSED -> new PeerReply.Refused(refusal(answer.getRefused()));
            case FORWARDED -> forwarded(answer.getForwarded());
            case STEP_TAKEN -> {
                StepTaken taken = answer.getStepTaken();
                yield new PeerReply.StepTaken(
                        taken.hasFailure()
                                ? Result.failed(failure(taken.getFailure()))
                                : Result.of(StepCodec.answer(ProtoValues.copyOf(taken.getAnswer()))));
            }
            case HINT_CREDITS -> {
                HintCredits credits = answer.getHintCredits();
                yield new PeerReply.HintCredits(
                        notNegative(credits.getKeys()),
                        notNegative(credits.getBytes()),
                        credits.getExpiresAt(),
                        Duration.ofMillis(notNegative(credits.getRetryAfterMillis())));
            }
            case PONG -> PingCodec.decode(answer.getPong());
            case LOAD_REPORTED -> new PeerReply.LoadReported(ProtoValues.copyOf(answer.getLoadReported()));
            case PROBED -> new PeerReply.Probed(answer.getProbed().getAnswered());
            case GOSSIP_REPLY ->
                new PeerReply.GossipReply(
                        GossipCodec.news(
                                ProtoValues.copyOf(answer.getGossipReply().getNews())),
                        nodes(answer.getGossipReply().getWantedList()),
                        answer.getGossipReply().getSyncedLsn(),
                        answer.getGossipReply().getAskersLsn());
            case ROOTS_COMPARED -> AntiEntropyCodec.reply(answer.getRootsCompared());
            case LEAVES_COMPARED -> AntiEntropyCodec.reply(answer.getLeavesCompared());
            case RECORDS_STORED -> AntiEntropyCodec.reply(answer.getRecordsStored());
            case RANGE_SYNCED -> AntiEntropyCodec.reply(answer.getRangeSynced());
            case MOVE_BEGUN -> PeerReply.MoveBegun.INSTANCE;
            case RING_PROMISED -> RingMessageCodec.reply(answer.getRingPromised());
            case RING_ACCEPTED -> PeerReply.RingAccepted.INSTANCE;
            case BALLOT_REFUSED -> RingMessageCodec.reply(answer.getBallotRefused());
            case ACCEPTED_VERSION -> RingMessageCodec.reply(answer.getAcceptedVersion());
            case VOTES_RECALLED -> RingMessageCodec.reply(answer.getVotesRecalled());
            case RING_FETCHED -> RingMessageCodec.reply(answer.getRingFetched());
            case MOVE_REPORTED -> RingMessageCodec.reply(answer.getMoveReported());
            case ANSWER_NOT_SET -> throw new IllegalArgumentException("a peer answer of no known kind");
        };
    }

    static PeerKey key(Key key) {
        return PeerKey.newBuilder()
                .setBucket(key.bucketId())
                .setKey(ProtoValues.wrap(key.bytes()))
                .build();
    }

    static Key key(PeerKey key) {
        return key(key.getBucket(), ProtoValues.copyOf(key.getKey()));
    }

    static Key key(int bucket, Bytes bytes) {
        if (bytes.isEmpty() || bytes.length() > Key.MAX_LENGTH) {
            throw new IllegalArgumentException("a key of " + bytes.length() + " bytes");
        }
        return new Key(bucket, bytes);
    }

    static VersionedObject object(ByteString bytes) {
        return VersionedObject.decode(ProtoValues.copyOf(bytes));
    }

    static dev.quorate.proto.peer.v1.Handover handover(MoveAttempt handover) {
        return dev.quorate.proto.peer.v1.Handover.newBuilder()
                .setMoveId(handover.moveId())
                .setAttempt(handover.attempt())
                .build();
    }

    static MoveAttempt handover(dev.quorate.proto.peer.v1.Handover message) {
        return new MoveAttempt(message.getMoveId(), message.getAttempt());
    }

    static Contest contest(boolean alone, boolean contested) {
        if (contested) {
            return Contest.CONTESTED;
        }
        return alone ? Contest.ALONE : Contest.UNKNOWN;
    }

    private static Overwrite overwrite(Forwarded message) {
        if (message.getRewritten()) {
            return Overwrite.REWRITTEN;
        }
        return message.getOverwrote() ? Overwrite.AT_ONCE : Overwrite.UNKNOWN;
    }

    /** No node has number 0. */
    static int number(@Nullable NodeId node) {
        return node == null ? 0 : node.number();
    }

    static @Nullable NodeId node(int number) {
        return number == 0 ? null : new NodeId(number);
    }

    private static ForwardGet.Builder forwardGet(GetCommand command) {
        return ForwardGet.newBuilder()
                .setKey(key(command.key()))
                .setR(command.r())
                .setPr(command.pr())
                .setBlockingRepair(command.blockingRepair())
                .setTouchSeconds(command.touchSeconds())
                .setEarlyMillis(ExpiryTimes.millisToWholeSecond(command.touchMillis()))
                .setSloppy(command.mode() == Mode.SLOPPY)
                .setLevel(QuorumLevelCodec.message(command.level()))
                .setLocalQuorum(command.localQuorum());
    }

    private static long touchMillis(ForwardGet get) {
        Check.argument(get.getTouchSeconds() != 0 || get.getEarlyMillis() == 0, "milliseconds without a touch");
        return 1000L * notNegative(get.getTouchSeconds()) - partOfSecond(get.getEarlyMillis());
    }

    private static int partOfSecond(int millis) {
        Check.argument(millis >= 0 && millis < 1000, "%d ms as part of a second", millis);
        return millis;
    }

    private static ForwardWrite.Builder forwardWrite(WriteCommand command) {
        ForwardWrite.Builder message = ForwardWrite.newBuilder()
                .setKey(key(command.key()))
                .setW(command.w())
                .setPw(command.pw())
                .setIfAbsent(command.ifAbsent())
                .setIfCurrent(command.ifCurrent())
                .setExpireAfterSeconds(command.expireAfterSeconds())
                .setExpirySeconds(command.expirySeconds())
                .setEarlyMillis(command.earlyMillis())
                .setShortens(command.shortens())
                .setCarried(command.carried())
                .setReturnSiblings(command.returnSiblings())
                .setRequestId(ProtoValues.wrap(command.requestId()))
                .setAttempt(command.attempt())
                .setCallAgeMillis(command.callAgeMillis())
                .setBackfill(command.backfill())
                .setIfAbsentSince(command.absentSince())
                .setAllowOversize(command.allowsOversize())
                .setSloppy(command.mode() == Mode.SLOPPY)
                .setLevel(QuorumLevelCodec.message(command.level()))
                .setLocalQuorum(command.localQuorum())
                .setCompressed(command.kind() == Sibling.Content.COMPRESSED);
        if (command.isDelete()) {
            message.setTombstoneValue(ProtoValues.wrap(command.value()));
        } else {
            message.setValue(ProtoValues.wrap(command.value()));
        }
        if (command.mutation() instanceof Mutation.Increment increment) {
            message.setAmount(increment.amount()).setEnsureExpiry(increment.ensuresExpiry());
        } else if (command.mutation() instanceof Mutation.SetUpdate update) {
            update.add().forEach(item -> message.addAdd(ProtoValues.wrap(item)));
            update.remove().forEach(item -> message.addRemove(ProtoValues.wrap(item)));
            message.addAllAddExpirySeconds(update.addExpirySeconds());
        }
        if (command.window() != null) {
            message.setAfterMillis(command.window().afterMillis())
                    .setUntilMillis(command.window().untilMillis());
        }
        if (command.seen() != null) {
            message.setContext(ProtoValues.wrap(command.seen().encoded()));
        }
        return message;
    }

    private static WriteCommand command(ForwardWrite message) {
        Check.argument(
                message.hasValue() || message.getExpireAfterSeconds() == 0 && message.getExpirySeconds() == 0,
                "a delete that expires");
        return new WriteCommand(
                key(message.getKey()),
                kind(message),
                ProtoValues.copyOf(message.hasValue() ? message.getValue() : message.getTombstoneValue()),
                message.hasContext() ? CausalContext.decode(ProtoValues.copyOf(message.getContext())) : null,
                positive(message.getW()),
                notNegative(message.getPw()),
                message.getIfAbsent(),
                message.getReturnSiblings(),
                ProtoValues.copyOf(message.getRequestId()),
                notNegative(message.getAttempt()),
                mode(message.getSloppy()),
                message.getLocalQuorum(),
                message.getIfCurrent(),
                notNegative(message.getExpireAfterSeconds()),
                notNegative(message.getExpirySeconds()),
                partOfSecond(message.getEarlyMillis()),
                message.getShortens(),
                message.getCarried(),
                mutation(message),
                QuorumLevelCodec.level(message.getLevel()),
                message.hasUntilMillis() ? window(message) : null,
                notNegative(message.getCallAgeMillis()),
                message.getBackfill(),
                message.getIfAbsentSince(),
                message.getAllowOversize());
    }

    private static AttemptWindow window(ForwardWrite message) {
        AttemptWindow window = new AttemptWindow(message.getAfterMillis(), message.getUntilMillis());
        Check.argument(window.isValid(), "invalid window %s", window);
        return window;
    }

    private static @Nullable Mutation mutation(ForwardWrite message) {
        if (message.hasAmount()) {
            return new Mutation.Increment(message.getAmount(), message.getEnsureExpiry());
        }
        int expiries = message.getAddExpirySecondsCount();
        Check.argument(expiries == 0 || expiries == message.getAddCount(), "not one expiry for each added item");
        return message.getAddCount() + message.getRemoveCount() == 0
                ? null
                : new Mutation.SetUpdate(
                        ProtoValues.copies(message.getAddList()),
                        ProtoValues.copies(message.getRemoveList()),
                        message.getAddExpirySecondsList().stream()
                                .map(PeerCodec::positive)
                                .toList());
    }

    private static Sibling.Content kind(ForwardWrite message) {
        if (!message.hasValue()) {
            return Sibling.Content.TOMBSTONE;
        }
        return message.getCompressed() ? Sibling.Content.COMPRESSED : Sibling.Content.VALUE;
    }

    private static Mode mode(boolean sloppy) {
        return sloppy ? Mode.SLOPPY : Mode.STRICT;
    }

    private static Forwarded forwarded(GetAnswer answer, List<Long> lineage) {
        ForwardedGet.Builder get = ForwardedGet.newBuilder()
                .setPartial(answer.partial())
                .setTimeMillis(answer.timeMillis())
                .addAllLineage(lineage);
        if (answer.object() != null) {
            get.setObject(ProtoValues.wrap(answer.object().encoded()));
        }
        Absence absence = answer.absence();
        if (absence != null) {
            get.setAbsentVersion(absence.version()).setAbsentFloor(absence.floor());
        }
        return account(answer.report()).setGet(get).build();
    }

    private static Forwarded forwarded(WriteAnswer answer) {
        ForwardedWrite.Builder write = ForwardedWrite.newBuilder()
                .setVersion(answer.version())
                .setNumber(answer.number())
                .setExpiryMillis(answer.expiryMillis())
                .setContext(ProtoValues.wrap(answer.context().encoded()));
        if (answer.object() != null) {
            write.setObject(ProtoValues.wrap(answer.object().encoded()));
        }
        return account(answer.report()).setWrite(write).build();
    }

    private static Forwarded forwarded(Failure failure, boolean write) {
        return Forwarded.newBuilder()
                .setFailure(ForwardedFailure.newBuilder()
                        .setWrite(write)
                        .setKind(failure.kind().name())
                        .putAllDetails(failure.details()))
                .build();
    }

    private static Forwarded.Builder account(Report report) {
        Forwarded.Builder account = Forwarded.newBuilder()
                .setCoordinator(report.coordinator().number())
                .setRequired(report.required())
                .setPrimaries(report.primaries())
                .setReplicaTimes(report.replicaTimes())
                .setAlone(report.contest() == Contest.ALONE)
                .setContested(report.contest() == Contest.CONTESTED)
                .setOverwrote(report.overwrite() != Overwrite.UNKNOWN)
                .setRewritten(report.overwrite() == Overwrite.REWRITTEN);
        for (NodeId node : report.acknowledged()) {
            account.addAcknowledged(node.number());
        }
        for (NodeId node : report.hinted()) {
            account.addHinted(node.number());
        }
        return account;
    }

    private static PeerReply forwarded(Forwarded message) {
        return switch (message.getOutcomeCase()) {
            case GET -> {
                ForwardedGet get = message.getGet();
                yield new PeerReply.ForwardedGet(
                        Result.of(new GetAnswer(
                                get.hasObject() ? object(get.getObject()) : null,
                                report(message),
                                get.getPartial(),
                                get.getTimeMillis(),
                                get.getAbsentVersion() == 0
                                        ? null
                                        : new Absence(get.getAbsentVersion(), get.getAbsentFloor()))),
                        List.copyOf(get.getLineageList()));
            }
            case WRITE -> {
                ForwardedWrite write = message.getWrite();
                yield new PeerReply.ForwardedWrite(Result.of(new WriteAnswer(
                        CausalContext.decode(ProtoValues.copyOf(write.getContext())),
                        write.hasObject() ? object(write.getObject()) : null,
                        report(message),
                        write.getVersion(),
                        write.getNumber(),
                        write.getExpiryMillis())));
            }
            case FAILURE -> {
                Failure failure = failure(message.getFailure());
                yield message.getFailure().getWrite()
                        ? new PeerReply.ForwardedWrite(Result.failed(failure))
                        : new PeerReply.ForwardedGet(Result.failed(failure));
            }
            case OUTCOME_NOT_SET -> throw new IllegalArgumentException("a forwarded operation without an outcome");
        };
    }

    private static Report report(Forwarded message) {
        return new Report(
                new NodeId(message.getCoordinator()),
                nodes(message.getAcknowledgedList()),
                message.getRequired(),
                notNegative(message.getPrimaries()),
                nodes(message.getHintedList()),
                contest(message.getAlone(), message.getContested()),
                overwrite(message),
                message.getReplicaTimes());
    }

    private static List<NodeId> nodes(List<Integer> numbers) {
        List<NodeId> nodes = new ArrayList<>(numbers.size());
        for (int number : numbers) {
            nodes.add(new NodeId(number));
        }
        return nodes;
    }

    private static Failure failure(ForwardedFailure message) {
        SortedMap<String, String> details = new TreeMap<>(message.getDetailsMap());
        for (Failure.Kind kind : Failure.Kind.values()) {
            if (kind.name().equals(message.getKind())) {
                return new Failure(kind, details);
            }
        }
        // A newer node sent a reason that this one does not know: the outcome is unknown.
        return new Failure(Failure.Kind.DEADLINE, details).with("cause", message.getKind());
    }

    static PeerRefusal refusal(PeerReply.Refusal refusal) {
        return switch (refusal) {
            case NOT_OWNER -> PeerRefusal.PEER_REFUSAL_NOT_OWNER;
            case OVERLOADED -> PeerRefusal.PEER_REFUSAL_OVERLOADED;
            case STORAGE_FULL -> PeerRefusal.PEER_REFUSAL_STORAGE_FULL;
            case CORRUPT -> PeerRefusal.PEER_REFUSAL_CORRUPT;
            case NOT_READY -> PeerRefusal.PEER_REFUSAL_NOT_READY;
            case MALFORMED -> PeerRefusal.PEER_REFUSAL_MALFORMED;
            case HINTS_FULL -> PeerRefusal.PEER_REFUSAL_HINTS_FULL;
            case EXPIRED -> PeerRefusal.PEER_REFUSAL_EXPIRED;
            case STALE_RING -> PeerRefusal.PEER_REFUSAL_STALE_RING;
            case RECORD_TOO_LARGE -> PeerRefusal.PEER_REFUSAL_RECORD_TOO_LARGE;
            case NO_MOVE -> PeerRefusal.PEER_REFUSAL_NO_MOVE;
        };
    }

    static PeerReply.Refusal refusal(PeerRefusal refusal) {
        for (PeerReply.Refusal known : PeerReply.Refusal.values()) {
            if (refusal(known) == refusal) {
                return known;
            }
        }
        throw new IllegalArgumentException("a refusal of no known kind");
    }

    private static int positive(int count) {
        Check.argument(count > 0, "a count of %s", count);
        return count;
    }

    static int notNegative(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("a count of " + count);
        }
        return count;
    }
}
