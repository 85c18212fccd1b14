package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.core.runtime.ClusterClock.TimeSetting;
import dev.quorate.core.runtime.ClusterClock.Trust;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Polls the clocks of the members, and sets the {@link ClusterClock} of each event loop by the result. Confined to the first event loop. */
public final class Timekeeper {
    /** After this time, a node that starts alone goes by its own clock. Its start waits as long for the ring's voters, so clients notice no refusal. */
    public static final Duration PATIENCE = Duration.ofSeconds(3);

    /** A later answer says too little about the time. */
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration INTERVAL_WHILE_UNCONFIRMED = Duration.ofMillis(100);

    /** A larger cluster polls less often, so that a node sends no more pings than in a cluster of this size. */
    private static final int MEMBERS_PER_INTERVAL = 10;

    /** Of a poll that has found a new time. Requests may wait for all of them. */
    private static final int MOST_REPETITIONS = 3;

    private final NodeContext node;
    private final ClusterClock clock;
    private final Electorate electorate;
    private final Consumer<TimeSetting> publisher;
    private final MembershipListener listener;
    private final Metrics.Counter moves;
    private final Metrics.Counter repetitions;

    private TimeSetting setting = TimeSetting.AT_START;
    private ClockStatus status = new ClockStatus(Trust.UNKNOWN, 0, false, 0);
    private long startedNanos;
    private boolean polling;

    /** @param publisher passes a setting to the clocks of all loops */
    public Timekeeper(
            NodeContext node, Electorate electorate, Consumer<TimeSetting> publisher, MembershipListener listener) {
        this.node = node;
        this.clock = node.time();
        this.electorate = electorate;
        this.publisher = publisher;
        this.listener = listener;

        Metrics metrics = node.metrics();
        this.moves = metrics.counter("clock_moves_total", "Times that the cluster's time moved by over a second");
        this.repetitions = metrics.counter("clock_polls_repeated_total", "Polls repeated to confirm a new time");
        metrics.gauge(
                "clock_offset_millis",
                "How far the machine's clock is ahead of the cluster's time",
                () -> status.offsetMillis());
        metrics.gauge(
                "clock_disagreement_millis",
                "How far the clocks differ that a majority needs",
                () -> status.disagreementMillis());
        metrics.gauge(
                "clock_unconfirmed",
                "1 until other members have confirmed the time",
                () -> status.trust() == Trust.AGREED ? 0 : 1);
    }

    public ClockStatus status() {
        return status;
    }

    /**
     * Polls from now on. {@code then} runs after the first poll, whether that has found the time or not.
     *
     * @param sinceNanos when the node began to wait for other members, from which {@link #PATIENCE} counts
     */
    public void start(long sinceNanos, Runnable then) {
        startedNanos = sinceNanos;
        clock.afterPoll(() -> {
            pollLater();
            then.run();
        });
    }

    private void pollLater() {
        Duration interval =
                setting.trust() == Trust.AGREED && !clock.isBehind() ? INTERVAL : INTERVAL_WHILE_UNCONFIRMED;
        node.timers().after(interval.multipliedBy(1 + node.table().members().size() / MEMBERS_PER_INTERVAL), () -> {
            poll();
            pollLater();
        });
    }

    /** Begins a poll, unless one is under way. Each poll ends by publishing a setting, perhaps before this returns. */
    public void poll() {
        if (!polling) {
            polling = true;
            new PollRound(0).begin();
        }
    }

    private void conclude(ClockPoll answers, long beganNanos, boolean overdue) {
        TimeSetting before = setting;
        ClockStatus reported = status;
        setting = answers.conclude(before, overdue).confirmedAt(answers.isDecisive() ? beganNanos : ClusterClock.NEVER);
        long offsetMillis = setting.machineOriginMillis() - setting.originMillis();
        status = new ClockStatus(
                setting.trust(),
                offsetMillis,
                Math.abs(offsetMillis) > setting.slackMillis(),
                answers.disagreementMillis());

        long movedMillis = setting.originMillis() - before.originMillis();
        if (before.trust() != Trust.UNKNOWN && Math.abs(movedMillis) > ClusterClock.TOLERANCE_MILLIS) {
            moves.increment();
            listener.timeMoved(movedMillis);
        }
        if (status.trust() != reported.trust()
                || status.setAside() != reported.setAside()
                || status.isDisputed() && !reported.isDisputed()) {
            listener.clockJudged(reported, status);
        }
        polling = false;
        publisher.accept(setting);
    }

    /** The calls of one poll. */
    private final class PollRound {
        private final List<NodeId> peers;
        private final ClockPoll answers;
        private final long beganNanos = clock.nanos();
        // Requests wait for the result, so a frozen peer must not hold it up once a majority agrees.
        private final boolean urgent = !clock.isCurrent();
        // Judged at the beginning, so that a pause of this process does not use up the last chance.
        private final boolean overdue;
        private final int repetition;
        private int awaited;
        private boolean over;

        PollRound(int repetition) {
            this.repetition = repetition;
            this.overdue = repetition == 0 && beganNanos - startedNanos >= PATIENCE.toNanos();
            List<NodeId> voting = electorate.of(node.self(), node.ring().state().withDisks());
            this.peers = voting.stream()
                    .filter(member -> !member.equals(node.self()))
                    .toList();
            this.answers = new ClockPoll(clock.machineOriginMillis(), voting.contains(node.self()), peers.size());
        }

        void begin() {
            List<NodeId> asked = peers.stream().filter(node.peers()::answering).toList();
            awaited = asked.size();
            if (asked.isEmpty()) {
                conclude(answers, beganNanos, overdue);
            }
            for (NodeId peer : asked) {
                long askedMillis = clock.monotonicMillis();
                node.peers()
                        .call(
                                peer,
                                PeerRequest.Ping.INSTANCE,
                                TIMEOUT,
                                reply -> ended(reply, askedMillis),
                                failure -> ended(null, askedMillis));
            }
        }

        private void ended(@Nullable PeerReply reply, long askedMillis) {
            if (over) {
                return;
            }
            long answeredMillis = clock.monotonicMillis();
            // After a pause of this process, an answer may arrive before its overdue timeout.
            ClockReading reading = reply instanceof PeerReply.Pong pong ? pong.clocks() : null;
            if (reading != null && answeredMillis - askedMillis <= TIMEOUT.toMillis()) {
                answers.answered(reading, askedMillis, answeredMillis);
            }
            awaited--;
            over = awaited == 0 || urgent && answers.isDecisive();
            if (over) {
                concludeOrRepeat();
            }
        }

        /** The clocks are read at different moments, so some that were wrong in turn can look like a majority (clocks.md Z1). */
        private void concludeOrRepeat() {
            boolean inDoubt = repetition == 0
                    ? answers.findsNewTime(setting, clock.machineOriginMillis())
                    : !answers.hasMajority();
            if (inDoubt && repetition < MOST_REPETITIONS) {
                repetitions.increment();
                new PollRound(repetition + 1).begin();
            } else {
                conclude(answers, beganNanos, overdue);
            }
        }
    }
}
