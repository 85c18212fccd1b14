package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.Work;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a member counts for that answers the question about its disk as a plain ping (rules.md Y9). */
class DiskPollTest {
    @ParameterizedTest
    @CsvSource({"SOUND, 0", "FILLING, 0", "RECOVERING, 8", "UNKNOWN, 8"})
    void itHasItsDataOnlyIfItHasAnnouncedThat(Work.NodeCondition condition, int refilling) {
        PeerReply.DiskReport report = DiskPoll.assumedFrom(condition, 3);

        assertThat(report.refilling()).hasSize(refilling);
        assertThat(report.hangs()).isFalse();
    }
}
