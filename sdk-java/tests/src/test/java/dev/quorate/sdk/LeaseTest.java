package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The leases that the client must refuse. The conformance suite has those that it grants. */
class LeaseTest {
    @Test
    void anAnswerWithoutAVersionGrantsNoLease() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> notInTheTopologyYet = client.bucket("new");

            QuorateException refusal = catchThrowableOfType(
                    QuorateException.class, () -> notInTheTopologyYet.lease("k", Duration.ofMinutes(1)));

            assertThat(refusal.reason()).isEqualTo(QuorateException.Reason.WRONG_BUCKET_TYPE);
            assertThat(notInTheTopologyYet.get("k").isPresent()).isFalse();
        }
    }

    @Test
    void impossibleTimesAreRefusedUnsent() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> locks = client.bucket("locks");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> locks.lease("k", Duration.ofMillis(999)))
                    .withMessageStartingWith("ttl");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> locks.lease("k", Duration.ofSeconds(1), Duration.ofSeconds(-1)))
                    .withMessageStartingWith("wait");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> LeaseOptions.DEFAULT.withHolder("é".repeat(129)))
                    .withMessageStartingWith("holder has 258 bytes");
            assertThat(cluster.nodes.get(0).count("put")).isZero();
        }
    }

    @Test
    void timeInSuspendCountsAndAClockThatIsSetBackDoesNot() {
        LeaseMoment start = new LeaseMoment(1_000, 50_000);

        assertThat(new LeaseMoment(1_007, 110_000).nanosSince(start))
                .isEqualTo(Duration.ofMinutes(1).toNanos());
        assertThat(new LeaseMoment(1_007, 20_000).nanosSince(start)).isEqualTo(7);
    }
}
