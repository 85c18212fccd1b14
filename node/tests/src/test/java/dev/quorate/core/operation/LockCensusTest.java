package dev.quorate.core.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockCensusTest {
    private static final int BUCKET = 7;

    @ParameterizedTest
    @CsvSource({"1, 0, true", "1, 1, false", "3, 1, true", "3, 2, false", "5, 1, true", "5, 2, false"})
    void aBucketIsQuietWithAtMostOneMissingMember(int n, int missing, boolean quiet) {
        LockCensus census = new LockCensus(new TreeMap<>(Map.of(BUCKET, n)), new TreeMap<>(), new TreeSet<>());
        for (int node = 1; node <= 5; node++) {
            if (node <= missing) {
                census.missing().add(new NodeId(node));
            } else {
                census.members().put(new NodeId(node), new LockCensus.MemberLocks(1, new TreeMap<>()));
            }
        }

        assertThat(census.wasQuiet(BUCKET, census, List.of())).isEqualTo(quiet);
        assertThat(census.wasQuiet(BUCKET, census, List.copyOf(census.missing())))
                .as("with the same members unread")
                .isEqualTo(quiet);
        assertThat(census.wasQuiet(BUCKET, census, List.of(new NodeId(5))))
                .as("with another member unread")
                .isEqualTo(n > 1 && missing == 0);
    }
}
