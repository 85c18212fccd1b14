package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedPositionTest {
    private static final ByteString FEED = ByteString.copyFromUtf8("feed");

    @Test
    void everyFormSurvivesAsALineOfText() {
        for (FeedPosition position : List.of(
                new FeedPosition(FEED, null),
                new FeedPosition(FEED, ByteString.EMPTY),
                new FeedPosition(FEED, ByteString.copyFromUtf8("page")))) {
            assertThat(FeedPosition.parse(position.text() + "\r\n")).isEqualTo(position);
        }
    }

    /** Without the feed's cursor, a watch would silently begin at the present. */
    @Test
    void aTextWithoutTheCursorOfTheFeedIsRefused() {
        for (String text : List.of("", "é", "no cursor", "Zg", "cwAA", "cwAAAAB4", "cwAAAAJ4", "c_____94", "cHg")) {
            assertThatThrownBy(() -> FeedPosition.parse(text), text).hasMessageContaining("not the cursor");
        }
    }

    @Test
    void noPageIsCompleteBeforeTheExistingKeys() {
        FeedPosition start = FeedPosition.start(true);
        assertThat(start.dueScan()).isNull();
        assertThat(start.awaitsExistingKeys()).isTrue();
        assertThat(start.afterChanges(ByteString.copyFromUtf8("cursor"))
                        .afterScan(ByteString.EMPTY)
                        .awaitsExistingKeys())
                .isFalse();
    }
}
