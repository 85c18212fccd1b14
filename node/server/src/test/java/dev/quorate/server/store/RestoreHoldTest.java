package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The nightly job beside the restore of a snapshot that has expired, and has two successors. */
class RestoreHoldTest extends RepositoryFixture {
    private final List<String> held = new ArrayList<>();
    private StoredPlace oldest;
    private RestoreHold hold;

    @BeforeEach
    void storeThreeSeries() throws IOException {
        oldest = night(0);
        night(7);
        night(14);
        hold = new RestoreHold(session(), oldest, OTHER + ".n1");
    }

    @Test
    void aSeriesStaysUntilItsRestoreHasEnded() throws IOException {
        hold.renew(day(13));
        hold.renew(day(15).minus(RestoreHold.RENEWAL));
        assertThat(holds()).hasSize(1);

        assertThat(prunedOn(15)).isEmpty();
        assertThat(held).containsExactly(session().address(oldest.series()));
        assertSound(oldest);

        hold.close();
        hold.renew(day(15));
        assertThat(prunedOn(15)).containsExactly("day0");
    }

    @Test
    void theHoldOfALostNodeOrOfAWrongClockDoesNotCount() throws IOException {
        hold.renew(day(14).minus(Duration.ofSeconds(1)));
        new RestoreHold(session(), oldest, OTHER + ".n2").renew(day(400));

        assertThat(prunedOn(15)).containsExactly("day0");

        assertThat(root.resolve(oldest.series())).doesNotExist();
    }

    @Test
    void aSnapshotThatIsGoneIsRecognisedAndGetsNoHold() throws IOException {
        assertThat(oldest.isCompleteIn(session())).isTrue();
        prunedOn(15);

        hold.renew(day(15));

        assertThat(oldest.isCompleteIn(session())).isFalse();
        assertThat(root.resolve(oldest.series())).doesNotExist();
    }

    @Test
    void aNodeThatCannotWriteGoesOn() throws IOException {
        // A folder with a file in it cannot be replaced, whoever runs the test.
        Path taken = root.resolve(oldest.series()).resolve(day(15).getEpochSecond() + "." + OTHER + ".n1.restoring");
        Files.createFile(Files.createDirectory(taken).resolve("file"));

        hold.renew(day(15));
        hold.close();

        assertThat(holds()).isEmpty();
    }

    private List<String> holds() throws IOException {
        return session().list(oldest.series()).files().keySet().stream()
                .filter(name -> name.endsWith(".restoring"))
                .toList();
    }

    private List<String> prunedOn(int day) throws IOException {
        List<String> pruned = new ArrayList<>();
        repository().prune(day(day), pruned::add, held::add);
        return pruned;
    }
}
