package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumsTest {
    @ParameterizedTest
    @CsvSource({
        "1,1,1, 3,2,2",
        "3,2,2, 5,3,3",
        "3,2,2, 6,4,4",
        "2,2,2, 3,2,2",
        "3,1,3, 5,1,5",
        "3,1,1, 5,1,1",
        "5,2,4, 7,2,6"
    })
    void quorumsKeepTheirMeaning(int n, int r, int w, int raisedN, int raisedR, int raisedW) {
        assertThat(new Quorums(n, r, w).raisedTo(raisedN)).isEqualTo(new Quorums(raisedN, raisedR, raisedW));
    }

    @Test
    void noQuorumFallsAndNoOverlapIsLost() {
        for (int n = 1; n < Quorums.MAX_REPLICAS; n++) {
            for (int pair = 0; pair < n * n; pair++) {
                Quorums before = new Quorums(n, 1 + pair / n, 1 + pair % n);
                for (int more = n + 1; more <= Quorums.MAX_REPLICAS; more++) {
                    Quorums after = before.raisedTo(more);
                    boolean overlapKept = before.r() + before.w() <= n || after.r() + after.w() > more;
                    assertThat(after.r() >= before.r() && after.w() >= before.w() && overlapKept)
                            .as("%s to %s", before, after)
                            .isTrue();
                }
            }
        }
    }
}
