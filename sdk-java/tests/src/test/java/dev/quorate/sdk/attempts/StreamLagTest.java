package dev.quorate.sdk.attempts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamLagTest {
    private static final long MS = 1_000_000;

    private final AwakeClock clock = new AwakeClock();
    private int pings;
    private final Downloads downloads = new Downloads();
    private final StreamLag lag = new StreamLag(clock, downloads, () -> pings++, 0);

    /** The node is 80 ms away. */
    private void connect() {
        lag.greeted(0);
        pong(80);
    }

    private void pong(long atMillis) {
        lag.heard(atMillis * MS);
        lag.ponged(false, atMillis * MS);
    }

    private void waits(long sinceMillis, long nowMillis) {
        lag.callWaits(sinceMillis * MS, nowMillis * MS);
    }

    @Test
    void anOldPongTellsTheLagUnlessAnyConnectionBringsLargeAnswers() {
        connect();
        StreamLag other = new StreamLag(clock, downloads, () -> {}, 0);
        for (int message = 0; message < 3; message++) {
            other.heardPart(5_000, 900 * MS);
            other.heard(900 * MS);
        }
        assertThat(lag.knowsLag(1_000 * MS)).isTrue();
        assertThat(pings).isEqualTo(1);

        other.heardPart(5_000, 1_000 * MS);
        other.heardPart(5_000, 1_004 * MS);
        assertThat(lag.knowsLag(1_010 * MS)).isFalse();
        assertThat(pings).isEqualTo(2);
        pong(1_140);
        assertThat(lag.knowsLag(1_150 * MS)).isTrue();
        assertThat(lag.knowsLag(1_600 * MS)).isTrue();
        assertThat(pings).isEqualTo(2);
    }

    @Test
    void theFirstPingMeasuresTheDistanceWhichIsNoLag() {
        connect();
        assertThat(lag.check(60_000 * MS)).isZero();
        assertThat(pings).isEqualTo(1);
    }

    @Test
    void theTimeOfTheGreetingStandsInForTheDistanceUntilTheFirstPong() {
        lag.greeted(80 * MS);
        assertThat(lag.check(160 * MS)).isZero();
        assertThat(lag.check(190 * MS)).isEqualTo(30 * MS);
    }

    @Test
    void aPingNeedsACallAndANodeThatHaveBothBeenQuietForTenMilliseconds() {
        connect();
        waits(1000, 1009);
        lag.heard(1009 * MS);
        waits(1000, 1018);
        assertThat(pings).isEqualTo(1);
        waits(1000, 1019);
        assertThat(pings).isEqualTo(2);
    }

    @Test
    void onlyAPongEndsAPingAndNoSecondOneIsSentMeanwhile() {
        connect();
        waits(1000, 1010);
        lag.heard(1200 * MS);
        waits(1000, 1300);
        assertThat(lag.check(1310 * MS)).isEqualTo((300 - 80) * MS);
        assertThat(pings).isEqualTo(2);
    }

    @Test
    void aNodeThatLagsIsPingedEveryTenthOfASecondUntilItRecovers() {
        lag.greeted(0);
        pong(1);
        waits(1000, 1010);
        pong(1061);
        assertThat(lag.check(1109 * MS)).isEqualTo(50 * MS);
        assertThat(pings).isEqualTo(2);
        assertThat(lag.check(1110 * MS)).isEqualTo(50 * MS);
        assertThat(pings).isEqualTo(3);
        pong(1131);
        assertThat(lag.check(2000 * MS)).isEqualTo(20 * MS);
        assertThat(pings).isEqualTo(3);
    }

    @Test
    void anyByteEndsASilenceWhichCountsBeyondTheRoundTrip() {
        connect();
        waits(1000, 1010);
        assertThat(lag.silenceNanos(1200 * MS)).isEqualTo((190 - 80) * MS);
        lag.heard(1200 * MS);
        assertThat(lag.silenceNanos(1280 * MS)).isZero();
        assertThat(lag.silenceNanos(1780 * MS)).isEqualTo(500 * MS);
    }

    @Test
    void onlyARecentPongWithoutLagOrBacklogIsPrompt() {
        connect();
        assertThat(lag.isPromptAt(1000 * MS, 1000 * MS)).isFalse();
        lag.ponged(true, 1080 * MS);
        assertThat(lag.isPromptAt(1000 * MS, 1100 * MS)).isFalse();
        pong(1210);
        assertThat(lag.isPromptAt(1000 * MS, 1210 * MS)).isFalse();
        pong(1290);
        assertThat(lag.isPromptAt(1000 * MS, 1290 * MS)).isTrue();
        assertThat(pings).isEqualTo(4);
    }

    @Test
    void aPauseOfTheClientIsNoLagOfTheNode() {
        connect();
        waits(1000, 1010);
        clock.expectBy(1015 * MS);
        assertThat(lag.nanos(1400 * MS)).isZero();
        pong(1400);
        clock.woke(1401 * MS);
        assertThat(lag.nanos(1402 * MS)).isZero();

        waits(2000, 2010);
        assertThat(lag.nanos(2110 * MS)).isEqualTo(20 * MS);
    }

    @Test
    void aStreamThatHasEndedIsNotPinged() {
        connect();
        lag.end();
        waits(1000, 1010);
        assertThat(pings).isEqualTo(1);
    }
}
