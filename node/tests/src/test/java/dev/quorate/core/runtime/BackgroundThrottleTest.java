package dev.quorate.core.runtime;

import static dev.quorate.core.runtime.BackgroundActivity.SCAN;
import static dev.quorate.core.runtime.BackgroundActivity.TRANSFER;
import static dev.quorate.core.runtime.BackgroundActivity.TRANSFER_START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundThrottleTest {
    private final ThrottledLoop loop = new ThrottledLoop();
    private final BackgroundThrottle throttle = loop.throttle;

    @BeforeEach
    void limit() {
        throttle.limit(TRANSFER, new RateRange(1_000, 10_000), new RateRange(1 << 20, 10 << 20));
        throttle.limit(SCAN, RateRange.atLeast(1_000), RateRange.UNLIMITED);
        throttle.limit(TRANSFER_START, RateRange.atLeast(1_000), RateRange.UNLIMITED);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // Operations a second, lag and queue fill; then the milliseconds after 100 keys of each activity.
        "idle,                      0,  0,  0,  10,   0,   0",
        "a light client,          500,  0, 49,  10,   0,   0",
        "some clients,           2500,  0,  0,  10,  50,  50",
        "many clients,          50000,  0,  0,  10, 100, 100",
        "late without clients,      0, 40,  0, 100,   0,   0",
        "late beside a client,     50, 40,  0, 100, 100,   0",
        "half-full queues,          0,  0, 50, 100, 100,   0"
    })
    void eachActivityFollowsItsSignals(
            String load, int operations, int lag, int queue, int transfer, int scan, int start) {
        loop.operationsPerSecond = operations;
        loop.lagMillis = lag;
        loop.queuePercent = queue;
        loop.settle();

        assertThat(loop.delayMillis(TRANSFER, 100, 0)).as(load).isEqualTo(transfer);
        assertThat(loop.delayMillis(SCAN, 100, 0)).as(load).isEqualTo(scan);
        assertThat(loop.delayMillis(TRANSFER_START, 100, 0)).as(load).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({"9, 20, true", "9, 10, false", "4, 60, false"})
    void anActivityIsHeldBackIfItWaitsMostOfALongTime(int secondsOfTen, int minutes, boolean held) {
        throttle.limit(TRANSFER, RateRange.fixed(1), RateRange.UNLIMITED);
        for (int step = 0; step < 6 * minutes; step++) {
            throttle.charge(TRANSFER, secondsOfTen, 0);
            loop.time.pass(Duration.ofSeconds(10));
        }
        assertThat(throttle.holdsBack(TRANSFER)).isEqualTo(held);

        loop.time.pass(Duration.ofMinutes(1));
        assertThat(throttle.holdsBack(TRANSFER)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 10", "500, 0, 10", "50000, 0, 100", "0, 40, 100"})
    void repairYieldsToClientsBeforeTheLoopIsLate(int operations, int lag, int delayMillis) {
        throttle.limit(BackgroundActivity.REPAIR, new RateRange(1_000, 10_000), RateRange.UNLIMITED);
        loop.operationsPerSecond = operations;
        loop.lagMillis = lag;
        loop.settle();

        assertThat(loop.delayMillis(BackgroundActivity.REPAIR, 100, 0)).isEqualTo(delayMillis);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // The peer's pressure and clients, the work of both and the factor on the rate; then the milliseconds after 100
        // keys.
        "an idle peer,                    0,   0,    2000,  1,  10",
        "a peer under pressure,         100,   0,    2000,  1, 100",
        "a peer with clients,             0, 100,    2000,  1,  18",
        "a cheap page,                    0, 100,     100,  1,  10",
        "a page that met a long pause,    0, 100, 5000000,  1,  20",
        "a rate that an operator raised,  0, 100,    2000, 10,  10"
    })
    void aPageWaitsForTheBusierNodeAndRestsBesideClients(
            String load, int pressure, int clients, int workMicros, int raisedBy, int delayMillis) {
        throttle.shareTime(TRANSFER, 0.1, raisedBy);
        throttle.afterPage(TRANSFER, 100, 0, new Strain(pressure, clients, workMicros), () -> {});

        assertThat(loop.metric("throttle_transfer_delay_nanos_total") / 1_000_000)
                .as(load)
                .isEqualTo(delayMillis);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "40, 0", "275, 50", "1000, 100"})
    void aLoopReportsItsClientsLongBeforeTheyArePressure(int operations, int clientsPercent) {
        loop.operationsPerSecond = operations;
        loop.settle();
        long beganNanos = loop.time.nanos();
        loop.pass(3);

        Strain strain = throttle.strainSince(beganNanos);

        assertThat(strain.clientsPercent()).isBetween(Math.max(0, clientsPercent - 2), clientsPercent);
        assertThat(strain.pressurePercent()).isZero();
        assertThat(strain.workMicros()).isEqualTo(3000);
    }

    @Test
    void theWaitOfOperationsIsPressureUntilItIsOver() {
        loop.capacity.queueWaits.left(loop.time.nanos(), Duration.ofMillis(30).toNanos(), false);
        assertThat(throttle.pressure()).isEqualTo(0.5);

        loop.settle();
        assertThat(throttle.pressure()).isZero();
    }

    @Test
    void memoryHeldForClientsIsPressureButNotOfStorage() {
        loop.capacity.hold(50);

        assertThat(throttle.isBusy()).isTrue();
        assertThat(throttle.isStorageBusy()).isFalse();
    }

    @Test
    void aLargeRecordCountsAsAPageForPressureAndInFullForTheMaximum() {
        loop.queuePercent = 100;

        assertThat(loop.delayMillis(TRANSFER, 1, 1 << 20)).isEqualTo(250);
        assertThat(loop.delayMillis(TRANSFER, 1, 10 << 20)).isEqualTo(1000);
    }

    @Test
    void aConfiguredMaximumBelowTheUsualMinimumHolds() {
        throttle.limit(TRANSFER, RateRange.capped(1_000, 100), RateRange.UNLIMITED);
        loop.queuePercent = 100;

        assertThat(loop.delayMillis(TRANSFER, 100, 0)).isEqualTo(1000);
        assertThatIllegalArgumentException().isThrownBy(() -> new RateRange(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new RateRange(2, 1));
    }

    @Test
    void anUnsharedStepWaitsOnlyForWhatItsOwnWorkHasNotTaken() {
        long beganNanos = loop.time.nanos();
        loop.pass(30);
        throttle.charge(TRANSFER, 10_000, 0);

        throttle.afterUnshared(TRANSFER, 1_000, beganNanos, () -> {});

        assertThat(loop.metric("throttle_transfer_delay_nanos_total")).isEqualTo(70_000_000);
        assertThat(loop.metric("throttle_scan_delay_nanos_total")).isZero();
        assertThat(throttle.backlog(TRANSFER)).isEqualTo(Duration.ofSeconds(1).minus(BackgroundThrottle.BURST));
    }

    @Test
    void aStepWithoutDelayStillLetsTheLoopReadItsSockets() {
        throttle.after(SCAN, 1, 0, () -> {});

        assertThat(loop.metric("throttle_waiting_steps")).isOne();
        loop.time.pass(Duration.ZERO);
        assertThat(loop.metric("throttle_waiting_steps")).isZero();
    }

    @Test
    void clientsCountThroughAShortStallAndAreForgottenSoonAfter() {
        loop.operationsPerSecond = 50_000;
        loop.settle();
        assertThat(throttle.hasClients()).isTrue();
        loop.operationsPerSecond = 0;

        loop.pass(200);
        assertThat(loop.delayMillis(SCAN, 200, 0)).isEqualTo(200);
        assertThat(loop.delayMillis(SCAN, 200, 0)).isZero();
    }

    @Test
    void aFlushIsAPeakOnlyBesideManyClients() {
        loop.flushing = true;
        loop.operationsPerSecond = 500;
        loop.settle();
        assertThat(throttle.peakDelay(1000)).isZero();

        loop.operationsPerSecond = 50_000;
        loop.settle();
        assertThat(throttle.peakDelay(1000)).hasMillis(150);
        assertThat(throttle.peakDelay(64)).hasMillis(75);
        assertThat(throttle.peakDelay(0)).isZero();
    }

    @Test
    void aPeakDelaysForTenSecondsAndAgainAfterARest() {
        loop.queuePercent = 50;
        for (int second = 0; second < 10; second++) {
            assertThat(throttle.peakDelay(1000)).hasMillis(150);
            loop.pass(1000);
        }
        assertThat(throttle.peakDelay(1000)).isZero();

        loop.pass(11_000);
        assertThat(throttle.peakDelay(1000)).hasMillis(150);
    }
}
