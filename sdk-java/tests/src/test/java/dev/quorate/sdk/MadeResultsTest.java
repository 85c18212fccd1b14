package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.sdk.QuorateException.Reason;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a program's own tests can make without a cluster. */
class MadeResultsTest {
    @Test
    void aPageHasTheEntriesThatItWasGiven() {
        WatchPage<String> page = WatchPage.of(
                List.of(
                        WatchEntry.of("alice", Versioned.of("book", Context.EMPTY)),
                        WatchEntry.of("bob", Versioned.absent())),
                "1",
                true);

        assertThat(page.entries())
                .map(entry -> entry.key() + " " + entry.isPresent() + " "
                        + entry.versioned().orElse("gone"))
                .containsExactly("alice true book", "bob false gone");
        assertThat(page.cursor()).isEqualTo("1");
    }

    @Test
    void aReadHasItsSiblingsItsVersionAndItsExpiry() {
        Instant end = Instant.parse("2030-01-01T00:00:00Z");
        Sibling<String> expiring = new Sibling<>("one", "", Instant.EPOCH, end);
        Versioned<String> one = Versioned.of(List.of(expiring), Context.EMPTY, 7);
        Versioned<String> two = Versioned.of(List.of(expiring, new Sibling<>("two", "", end)), Context.EMPTY, 0);

        assertThat(ScanEntry.of("k", one).versioned().version()).isEqualTo(7);
        assertThat(one.expiresAt()).hasValue(end);
        assertThat(two.expiresAt()).isEmpty();
        assertThatThrownBy(two::value).hasMessageContaining("2 concurrent values");
    }

    @Test
    void anErrorIsRetryableIfItsReasonIs() {
        assertThat(QuorateException.of(Reason.DEADLINE, "late", true).retryable())
                .isTrue();
        assertThat(QuorateException.of(Reason.STORAGE_FULL, "full", false).retryable())
                .isFalse();
    }
}
