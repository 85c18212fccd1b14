package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.LockCensus;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.Announcement;
import dev.quorate.core.peer.Announcement.Accusation;
import dev.quorate.core.peer.Ballot;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.Compared.LeafHash;
import dev.quorate.core.peer.Compared.SlotRoot;
import dev.quorate.core.peer.GossipDigest;
import dev.quorate.core.peer.GossipNews;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.RelayState;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingUpdate;
import dev.quorate.core.ring.RingUpdate.RingDelta;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.ChangeCursor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.Tally;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Random messages between nodes, of every kind. */
final class PeerMessages {
    private PeerMessages() {}

    private static PeerRequest anyScan(Random random, KeyHash first, KeyHash last) {
        PeerRequest.ScanPage page = new PeerRequest.ScanPage(
                first,
                last,
                random.nextInt(100),
                random.nextInt(5),
                anyBytes(random, 0, 9),
                random.nextBoolean(),
                1 + random.nextInt(1000));
        PeerRequest.ScanRange next = new PeerRequest.ScanRange(last.next(), KeyHash.HIGHEST, random.nextInt(100));
        return random.nextBoolean()
                ? page
                : page.over(List.of(page.range(), next)).knowingIndexesOf(anyIndexRing(random));
    }

    private static PeerReply anyScanned(Random random) {
        PeerReply.PageScanned page = new PeerReply.PageScanned(
                List.of(new KeyedObject(anyKey(random), anyObject(random), random.nextInt(3))),
                new KeyHash(random.nextLong(), random.nextLong()));
        PeerReply.Refusal[] refusals = PeerReply.Refusal.values();
        return random.nextBoolean()
                ? page
                : new PeerReply.SlotsScanned(List.of(
                        page,
                        new PeerReply.Refused(refusals[random.nextInt(refusals.length)]),
                        new PeerReply.PageScanned(List.of(), KeyHash.LOWEST),
                        PeerReply.NotReached.INSTANCE));
    }

    private static VersionedObject anyRegister(Random random) {
        long ballot = random.nextLong(Ballots.TERM_LENGTH, Long.MAX_VALUE);
        return random.nextBoolean()
                ? Ballots.promise(ballot)
                : RegisterState.NOTHING.changedAt(ballot).acceptedAt(ballot);
    }

    private static long anyIndexRing(Random random) {
        return random.nextBoolean() ? 0 : random.nextLong(Long.MAX_VALUE);
    }

    private static Strain anyStrain(Random random) {
        return new Strain(random.nextInt(101), random.nextInt(101), random.nextInt(1 << 30));
    }

    private static List<Integer> anyClusters(Random random) {
        return random.ints(random.nextInt(4), 0, 16_384).boxed().toList();
    }

    static PeerRequest anyRequest(Random random) {
        return switch (random.nextInt(33)) {
            case 32 ->
                new PeerRequest.AskDelivered(
                        Duration.ofNanos(random.nextLong(Long.MAX_VALUE)), random.nextInt(3), random.nextLong());
            case 31 -> new PeerRequest.PassOn(anyClusters(random));
            case 30 ->
                new PeerRequest.AskRelays(
                        Duration.ofNanos(random.nextLong(Long.MAX_VALUE)),
                        random.nextBoolean() ? null : random.nextInt(3),
                        anyClusters(random),
                        random.nextLong());
            case 29 -> PeerRequest.AskBuilds.INSTANCE;
            case 28 ->
                new PeerRequest.Reindex(
                        anyKey(random),
                        random.nextLong(),
                        1 + random.nextInt(Integer.MAX_VALUE),
                        anyBytes(random, 0, 9));
            case 27 ->
                new PeerRequest.StoreEntry(
                        anyKey(random), anyObject(random), random.nextLong(), random.nextLong(), random.nextBoolean());
            case 26 -> new PeerRequest.WakeUp(anyFilter(random), random.nextLong());
            case 22 ->
                new PeerRequest.StoreRecords(
                        new KeyHash(random.nextLong(), random.nextLong()),
                        List.of(new KeyedObject(anyKey(random), anyObject(random), random.nextInt(1000))),
                        random.nextBoolean() ? anyHandover(random) : null,
                        random.nextLong(),
                        random.nextBoolean());
            case 21 ->
                new PeerRequest.ChangePage(
                        anyFilter(random),
                        random.nextLong(),
                        anyPosition(random),
                        random.nextInt(1 << 30),
                        1 + random.nextInt(1000),
                        random.nextBoolean());
            case 25 -> new PeerRequest.CountLocks(random.nextLong() | 1, Duration.ofMillis(random.nextInt(8001)));
            case 20 ->
                new PeerRequest.Vote(
                        anyKey(random),
                        random.nextBoolean() ? anyRegister(random) : null,
                        random.nextLong(),
                        random.nextLong(),
                        random.nextBoolean() ? PeerRequest.Vote.BALLOTS_ONLY : random.nextInt(2),
                        random.nextBoolean(),
                        anyIndexRing(random));
            case 13 ->
                new PeerRequest.PrepareRing(anyBallot(random), anyRing(random).version());
            case 14 -> new PeerRequest.AcceptRing(anyBallot(random), anyRing(random));
            case 15 -> PeerRequest.ReadAccepted.INSTANCE;
            case 16 -> new PeerRequest.FetchRing(new RingVersion(random.nextInt(3), 1 + random.nextInt(1000)));
            case 17 -> new PeerRequest.TellRing(anyUpdate(random));
            case 18 -> new PeerRequest.ReportMove(anyReportedMove(random));
            case 19 -> new PeerRequest.MoveBegin(random.nextInt(1 << 16), anyHandover(random), random.nextBoolean());
            case 8 -> new PeerRequest.ProbeFor(new NodeId(1 + random.nextInt(1000)));
            case 9 ->
                new PeerRequest.CompareRoots(
                        10 + random.nextInt(7),
                        List.of(
                                new SlotRoot(random.nextInt(1 << 10), random.nextLong(), random.nextInt(1000)),
                                new SlotRoot(random.nextInt(1 << 10), random.nextLong(), random.nextInt(1000))));
            case 10 ->
                new PeerRequest.CompareLeaves(
                        random.nextInt(1000), 1000, anyLeaves(random), random.nextBoolean(), random.nextBoolean());
            case 11 ->
                new PeerRequest.SyncRange(
                        new KeyHash(1, random.nextLong()),
                        new KeyHash(2, random.nextLong()),
                        List.of(
                                new KeyDigest(new KeyHash(1, random.nextLong()), random.nextLong()),
                                new KeyDigest(new KeyHash(2, random.nextLong()), random.nextLong())),
                        random.nextBoolean(),
                        random.nextBoolean() ? List.of() : List.of(random.nextInt(1 << 30), random.nextInt(1 << 30)),
                        random.nextBoolean(),
                        random.nextBoolean());
            case 6 -> new PeerRequest.GossipRound(anyDigest(random));
            case 7 -> new PeerRequest.GossipDelta(anyNews(random));
            case 0 -> anyReplicate(random);
            case 23 -> new PeerRequest.Offer(anyReplicate(random), 1 + random.nextInt(5), random.nextInt(1000));
            case 24 ->
                new PeerRequest.FindCall(
                        anyKey(random),
                        random.nextInt(100),
                        random.nextLong(),
                        random.nextInt(5),
                        random.nextInt(40_000));
            case 1 ->
                new PeerRequest.Read(
                        anyKey(random),
                        anyNodeOrNone(random),
                        random.nextInt(100),
                        random.nextBoolean() ? null : anyHandover(random),
                        random.nextBoolean());
            case 12 -> new PeerRequest.Inspect(anyKey(random));
            case 2 -> anySmallRequest(random);
            case 4 ->
                random.nextBoolean()
                        ? random.nextBoolean()
                                ? new PeerRequest.AskLinkBacklog(random.nextInt(1000))
                                : PeerRequest.AskLoad.INSTANCE
                        : new PeerRequest.AskHintCredits(1 + random.nextInt(1000), random.nextInt(1 << 30));
            case 3 ->
                new PeerRequest.ForwardGet(
                        new GetCommand(
                                anyKey(random),
                                1 + random.nextInt(5),
                                random.nextInt(5),
                                anyMode(random),
                                random.nextBoolean(),
                                random.nextInt(10_000),
                                anyLevel(random),
                                random.nextBoolean()),
                        random.nextInt(100));
            default -> {
                Sibling.Content kind = anyKind(random);
                yield new PeerRequest.ForwardWrite(
                        new WriteCommand(
                                anyKey(random),
                                kind,
                                anyBytes(random, 0, 100),
                                random.nextBoolean() ? null : anyContext(random),
                                1 + random.nextInt(5),
                                random.nextInt(5),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                anyBytes(random, 0, 64),
                                random.nextInt(3),
                                anyMode(random),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                kind == Sibling.Content.TOMBSTONE ? 0 : random.nextInt(1000),
                                kind == Sibling.Content.TOMBSTONE ? 0 : random.nextInt(1000),
                                random.nextInt(1000),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                kind == Sibling.Content.VALUE ? anyMutation(random) : null,
                                anyLevel(random),
                                random.nextBoolean()
                                        ? null
                                        : new AttemptWindow(random.nextInt(1000), 1000 + random.nextInt(1000)),
                                random.nextInt(3),
                                random.nextBoolean(),
                                random.nextBoolean() ? 0 : random.nextLong(),
                                random.nextBoolean()),
                        random.nextInt(100));
            }
        };
    }

    private static @Nullable Consistency anyLevel(Random random) {
        return random.nextBoolean() ? null : Consistency.values()[random.nextInt(Consistency.values().length)];
    }

    private static PeerRequest anySmallRequest(Random random) {
        KeyHash first = new KeyHash(1, random.nextLong());
        KeyHash last = new KeyHash(2, random.nextLong());
        List<KeyDigest> keys = List.of(
                new KeyDigest(first, random.nextLong()),
                new KeyDigest(last, random.nextLong(), new Tally.Cut(random.nextInt(9), 1 + random.nextInt(99))));
        return switch (random.nextInt(8)) {
            case 6 -> anySpans(random);
            case 0 -> new PeerRequest.Vouch(keys, random.nextBoolean() ? List.of() : List.of(anyMoment(random)));
            case 1 -> new PeerRequest.Collect(keys);
            case 2 -> new PeerRequest.RaiseFloor(random.nextLong());
            case 3 -> new PeerRequest.ReportMove(new MoveReport.FloorWanted(random.nextInt(1000)));
            case 4 -> anyScan(random, first, last);
            case 5 ->
                random.nextBoolean()
                        ? new PeerRequest.QuerySpans(
                                anyKey(random),
                                random.nextInt(100),
                                anyBytes(random, 0, 2),
                                random.nextBoolean() ? null : anyBytes(random, 0, 2),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                random.nextLong(),
                                random.nextInt(600_000))
                        : new PeerRequest.QueryPage(
                                anyKey(random),
                                random.nextInt(100),
                                anyBytes(random, 0, 2),
                                random.nextBoolean() ? null : anyBytes(random, 0, 2),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                random.nextBoolean(),
                                1 + random.nextInt(PeerRequest.QueryPage.MAX_ENTRIES));
            default -> anyPing(random);
        };
    }

    private static PeerRequest anyPing(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> PeerRequest.Ping.INSTANCE;
            case 1 -> PeerRequest.AskDisk.INSTANCE;
            case 2 -> new PeerRequest.CleanStop(random.nextInt(2) * 1000L);
            default ->
                new PeerRequest.CatchUp(
                        random.nextBoolean() ? null : new NodeId(3),
                        random.nextBoolean() ? PeerRequest.CatchUp.NO_HEARTBEAT : random.nextInt(100),
                        PeerRequest.CatchUp.CatchUpStep.values()[random.nextInt(3)]);
        };
    }

    private static PeerRequest anySpans(Random random) {
        List<Testimony.Moment> moments = List.of(anyMoment(random), anyMoment(random));
        return new PeerRequest.VouchForSpans(random.ints(1 + random.nextInt(5), 0, 1024)
                .mapToObj(range -> new PeerRequest.SpanAsked(
                        64 * range + random.nextInt(32),
                        64 * range + 31 + random.nextInt(33),
                        random.nextBoolean() ? null : moments.get(random.nextInt(2))))
                .toList());
    }

    private static PeerReply anySmallReply(Random random) {
        Testimony testimony =
                new Testimony(anyMoment(random), BitSet.valueOf(new long[] {random.nextLong()}), new BitSet());
        return switch (random.nextInt(7)) {
            case 5 ->
                new PeerReply.SpansVouched(
                        List.of(new PeerReply.EmptySpans(testimony.moment(), random.nextLong(), testimony.holding())));
            case 0 -> new PeerReply.Vouched(List.of(testimony), random.nextLong(), random.nextInt(100), List.of(2, 7));
            case 1 -> new PeerReply.FloorWatched(random.nextLong(), random.nextLong());
            case 2 -> anyScanned(random);
            case 3 ->
                new PeerReply.Pong(
                        random.nextBoolean() ? PeerReply.Pong.NO_DELAY : 1000L * random.nextInt(1_000_000),
                        new ClockReading(random.nextLong(), random.nextLong(), random.nextBoolean()));
            case 4 ->
                random.nextBoolean()
                        ? new PeerReply.GroupSummarized(
                                List.of(new PeerReply.RangeSummary(
                                        random.nextBoolean() ? null : anyBytes(random, 0, 2),
                                        random.nextLong(),
                                        random.nextInt(9))),
                                random.nextInt(2),
                                random.nextBoolean())
                        : new PeerReply.GroupListed(
                                List.of(new KeyedObject(anyKey(random), anyObject(random))), anyBytes(random, 0, 2));
            default -> PeerReply.Pong.INSTANCE;
        };
    }

    private static ChangeCursor.LogPosition anyPosition(Random random) {
        return new ChangeCursor.LogPosition(random.nextLong(), random.nextLong(Long.MAX_VALUE));
    }

    private static Testimony.Moment anyMoment(Random random) {
        return new Testimony.Moment(new NodeId(1 + random.nextInt(1000)), random.nextLong(), random.nextLong());
    }

    private static MoveAttempt anyHandover(Random random) {
        return new MoveAttempt(random.nextLong(), random.nextInt(100));
    }

    private static @Nullable NodeId anyNodeOrNone(Random random) {
        return random.nextBoolean() ? null : new NodeId(1 + random.nextInt(1000));
    }

    private static PeerRequest.Replicate anyReplicate(Random random) {
        return new PeerRequest.Replicate(
                anyKey(random),
                anyObject(random),
                PeerRequest.Cause.values()[random.nextInt(PeerRequest.Cause.values().length)],
                anyNodeOrNone(random),
                random.nextBoolean() ? PeerRequest.Replicate.NEVER : random.nextLong(),
                random.nextInt(100),
                random.nextBoolean() ? null : anyHandover(random),
                random.nextLong(),
                random.nextBoolean(),
                random.nextInt(3),
                random.nextLong(),
                random.nextBoolean());
    }

    static PeerReply anyReply(Random random) {
        return switch (random.nextInt(30)) {
            case 29 ->
                new PeerReply.RelaysReported(anyClusters(random).stream()
                        .map(to -> new RelayState(
                                random.nextInt(100),
                                to,
                                "c" + to,
                                RelayState.Progress.values()[random.nextInt(3)],
                                random.nextBoolean() ? "" : "n3 is down"))
                        .toList());
            case 28 ->
                new PeerReply.BuildsReported(random.ints(random.nextInt(3), 1, Integer.MAX_VALUE)
                        .mapToObj(id -> new BuildProgress(
                                id,
                                random.nextInt(101),
                                random.nextLong(Long.MAX_VALUE),
                                random.nextBoolean() ? "" : "n3 is down"))
                        .toList());
            case 27 -> PeerReply.WokenUp.INSTANCE;
            case 26 ->
                new PeerReply.LocksCounted(new LockCensus.MemberLocks(
                        random.nextLong(), new TreeMap<>(Map.of(1 + random.nextInt(9), random.nextLong()))));
            case 24 -> PeerReply.Offered.values()[random.nextInt(PeerReply.Offered.values().length)];
            case 25 ->
                new PeerReply.CallFound(
                        PeerReply.CallVerdict.values()[random.nextInt(PeerReply.CallVerdict.values().length)],
                        random.nextBoolean() ? null : anyObject(random));
            case 23 -> {
                SortedMap<Integer, PeerReply.Refusal> refused = new TreeMap<>();
                PeerReply.Refusal[] all = PeerReply.Refusal.values();
                random.ints(random.nextInt(3), 0, 512)
                        .forEach(position -> refused.put(position, all[position % all.length]));
                yield new PeerReply.RecordsStored(refused, random.nextBoolean(), anyStrain(random));
            }
            case 22 ->
                new PeerReply.ChangesListed(
                        List.of(new ListedChange(
                                random.nextLong(),
                                anyKey(random),
                                random.nextBoolean() ? anyObject(random) : null,
                                random.nextBoolean())),
                        anyPosition(random),
                        random.nextBoolean(),
                        random.nextLong(),
                        random.nextInt(1 << 30),
                        random.nextBoolean());
            case 21 ->
                new PeerReply.VoteCast(
                        Ballots.of(anyRegister(random)), random.nextBoolean() ? anyRegister(random) : null);
            case 20 ->
                new PeerReply.VotesRecalled(
                        anyBallot(random),
                        random.nextBoolean() ? null : anyRing(random),
                        anyRing(random).version(),
                        random.nextBoolean());
            case 13 -> new PeerReply.RingPromised(anyBallot(random), anyRing(random), false);
            case 14 -> new PeerReply.RingPromised(Ballot.NONE, null, random.nextBoolean());
            case 15 -> PeerReply.RingAccepted.INSTANCE;
            case 16 -> new PeerReply.BallotRefused(anyBallot(random));
            case 17 ->
                random.nextBoolean()
                        ? new PeerReply.AcceptedVersion(
                                random.nextBoolean() ? null : anyRing(random).version())
                        : new PeerReply.RingFetched(random.nextBoolean() ? null : anyUpdate(random));
            case 18 ->
                new PeerReply.MoveReported(
                        MoveReport.ReportOutcome.values()[random.nextInt(MoveReport.ReportOutcome.values().length)],
                        anyRing(random).version());
            case 19 -> PeerReply.MoveBegun.INSTANCE;
            case 8 ->
                random.nextBoolean()
                        ? random.nextBoolean()
                                ? new PeerReply.Probed(random.nextBoolean())
                                : new PeerReply.DiskReport(
                                        random.nextInt(12), List.of(random.nextInt(9), 700), random.nextBoolean())
                        : random.nextBoolean()
                                ? new PeerReply.CatchUpReport(
                                        random.nextInt(9), random.nextInt(99), random.nextBoolean(), "hints")
                                : new PeerReply.LoadReported(Bytes.utf8("load " + random.nextInt(1000)));
            case 9 -> new PeerReply.RootsCompared(List.of(random.nextInt(100), 100 + random.nextInt(100)));
            case 10 -> new PeerReply.LeavesCompared(anyLeaves(random));
            case 11 ->
                new PeerReply.RangeSynced(
                        List.of(
                                new KeyedObject(anyKey(random), anyObject(random)),
                                new KeyedObject(anyKey(random), anyObject(random))),
                        List.of(new KeyHash(random.nextLong(), random.nextLong())),
                        new KeyHash(random.nextLong(), random.nextLong()),
                        random.nextBoolean() ? null : new KeyHash(random.nextLong(), random.nextLong()),
                        random.nextBoolean(),
                        anyStrain(random));
            case 6 ->
                new PeerReply.GossipReply(
                        anyNews(random), List.of(new NodeId(3), new NodeId(7)), random.nextLong(), random.nextLong());
            case 0 -> new PeerReply.Replicated(Contest.values()[random.nextInt(Contest.values().length)]);
            case 1 -> new PeerReply.ReadReply(random.nextInt(4) == 0 ? null : anyObject(random));
            case 2 ->
                new PeerReply.Refused(PeerReply.Refusal.values()[random.nextInt(PeerReply.Refusal.values().length)]);
            case 12 -> new PeerReply.Inspected(random.nextInt(4) == 0 ? null : anyObject(random), anyNodes(random));
            case 3 -> anySmallReply(random);
            case 5 ->
                new PeerReply.HintCredits(
                        random.nextInt(100),
                        random.nextInt(1 << 20),
                        random.nextLong(),
                        Duration.ofMillis(random.nextInt(10_000)));
            case 4 ->
                new PeerReply.ForwardedGet(Result.of(new GetAnswer(
                        random.nextInt(4) == 0 ? null : anyObject(random),
                        anyReport(random),
                        random.nextBoolean(),
                        random.nextLong(),
                        random.nextBoolean() ? null : new Absence(1 + random.nextInt(9), random.nextInt(3)))));
            default ->
                new PeerReply.ForwardedWrite(Result.of(new WriteAnswer(
                        anyContext(random),
                        random.nextBoolean() ? null : anyObject(random),
                        anyReport(random),
                        random.nextLong(Long.MAX_VALUE),
                        random.nextLong(),
                        random.nextLong())));
        };
    }

    private static Mutation anyMutation(Random random) {
        return switch (random.nextInt(5)) {
            case 3 ->
                new Mutation.SetUpdate(List.of(anyBytes(random, 0, 9)), List.of(), List.of(2 + random.nextInt(999)));
            case 0 -> new Mutation.Increment(random.nextInt(3) * random.nextLong(), random.nextBoolean());
            case 1 -> new Mutation.SetUpdate(List.of(anyBytes(random, 0, 9), anyBytes(random, 0, 9)), List.of());
            case 2 -> new Mutation.SetUpdate(List.of(), List.of(anyBytes(random, 0, 9)));
            default -> null;
        };
    }

    private static Ballot anyBallot(Random random) {
        return new Ballot(random.nextInt(3), random.nextInt(1000), 1 + random.nextInt(100));
    }

    private static RingState anyRing(Random random) {
        List<NodeEntry> founders = new ArrayList<>();
        for (int number = 1; number <= 4; number++) {
            Member member = new Member(new NodeId(number), 1 + random.nextInt(2), "dc1", "r1", "h" + number);
            founders.add(new NodeEntry(member, "", "c", "p", "a", NodeStatus.NORMAL));
        }
        RingState ring = RingState.genesis(founders, 1 + random.nextInt(3), random.nextInt(4));
        return random.nextBoolean() ? ring : changed(ring);
    }

    private static RingState changed(RingState ring) {
        return ring.edit()
                .stage(new NodeId(2), new StagedChange.Leave())
                .paused(true)
                .build();
    }

    private static RingUpdate anyUpdate(Random random) {
        RingState ring = anyRing(random);
        RingDelta delta = RingCodec.between(ring, changed(ring));
        return random.nextBoolean() || delta == null ? new RingUpdate.Full(ring) : new RingUpdate.Incremental(delta);
    }

    private static MoveReport anyReportedMove(Random random) {
        return switch (random.nextInt(3)) {
            case 0 -> new MoveReport.Finished(random.nextInt(1000), random.nextInt(1000), random.nextInt(3));
            case 1 -> new MoveReport.Again(random.nextInt(1000), random.nextInt(1000), random.nextInt(3));
            default -> new MoveReport.Left(new NodeId(1 + random.nextInt(1000)));
        };
    }

    private static List<LeafHash> anyLeaves(Random random) {
        List<LeafHash> leaves = new ArrayList<>();
        for (int leaf = random.nextInt(50); leaf < 1000; leaf += 1 + random.nextInt(300)) {
            leaves.add(new LeafHash(leaf, random.nextLong(), random.nextInt(10) - 5));
        }
        return leaves;
    }

    private static GossipDigest anyDigest(Random random) {
        long heartbeat = Heartbeat.of(random.nextInt(100), 1 + random.nextInt(100_000));
        return new GossipDigest(
                new int[] {1, 1 + random.nextInt(100) + 1}, new long[] {heartbeat, 0}, new long[] {heartbeat - 1, 0});
    }

    private static GossipNews anyNews(Random random) {
        long heartbeat = Heartbeat.of(random.nextInt(100), 1 + random.nextInt(100_000));
        Announcement said = new Announcement(
                heartbeat,
                random.nextLong(),
                Announcement.Status.SHUTDOWN,
                1,
                random.nextInt(101),
                List.of(new Accusation(new NodeId(2), heartbeat)),
                null);
        return new GossipNews(List.of(
                new GossipNews.Item(4, heartbeat, random.nextBoolean() ? null : said),
                new GossipNews.Item(9, heartbeat, said)));
    }

    private static Report anyReport(Random random) {
        return new Report(
                new NodeId(1 + random.nextInt(1000)),
                anyNodes(random),
                1 + random.nextInt(5),
                random.nextInt(5),
                anyNodes(random),
                Contest.values()[random.nextInt(3)],
                Overwrite.values()[random.nextInt(3)]);
    }

    private static List<NodeId> anyNodes(Random random) {
        List<NodeId> nodes = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            nodes.add(new NodeId(1 + random.nextInt(1000)));
        }
        return nodes;
    }

    private static Mode anyMode(Random random) {
        return random.nextBoolean() ? Mode.SLOPPY : Mode.STRICT;
    }

    private static Key anyKey(Random random) {
        return new Key(1 + random.nextInt(1000), anyBytes(random, 1, 60));
    }

    private static Bytes anyBytes(Random random, int least, int most) {
        byte[] bytes = new byte[least + random.nextInt(most - least + 1)];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private static CausalContext anyContext(Random random) {
        CausalContext context = CausalContext.EMPTY;
        for (int i = random.nextInt(5); i > 0; i--) {
            long from = 1 + random.nextInt(1000);
            context = context.withInterval(anyActor(random), from, from + random.nextInt(10), random.nextInt(1 << 30));
        }
        return context;
    }

    private static Sibling.Content anyKind(Random random) {
        // The other kinds hold states, which random bytes are not.
        return List.of(Sibling.Content.VALUE, Sibling.Content.TOMBSTONE, Sibling.Content.COMPRESSED)
                .get(random.nextInt(3));
    }

    static VersionedObject anyObject(Random random) {
        CausalContext context = anyContext(random);
        List<Sibling> siblings = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Dot dot = new Dot(anyActor(random), 2000 + i);
            context = context.withInterval(dot.actor(), dot.sequence(), dot.sequence(), random.nextInt(1 << 30));
            Sibling.Content kind = anyKind(random);
            siblings.add(new Sibling(dot, random.nextLong(), kind, anyBytes(random, 0, 100)));
        }
        return VersionedObject.of(context, siblings);
    }

    private static Actor anyActor(Random random) {
        return new Actor(random.nextInt(3), 1 + random.nextInt(5), random.nextInt(3));
    }

    private static ChangeFilter anyFilter(Random random) {
        return new ChangeFilter(
                random.nextInt(9),
                anyBytes(random, 0, 9),
                new KeyHash(random.nextLong(), 1),
                KeyHash.HIGHEST,
                random.nextBoolean());
    }
}
