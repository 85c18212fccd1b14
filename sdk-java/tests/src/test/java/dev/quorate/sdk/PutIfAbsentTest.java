package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.rpc.Code;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class PutIfAbsentTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final QuorateClient client = cluster.client();
    private final Bucket<String> bucket = client.bucket("default", Codec.utf8());

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    private QuorateException failure() {
        return catchThrowableOfType(QuorateException.class, () -> bucket.putIfAbsent("k", "mine"));
    }

    @Test
    void takesTheKeyIfTheRivalWithdrewToo() {
        node.putReport = report -> report.setContested(node.count("put") == 1).setAlone(node.count("put") > 1);

        assertThat(bucket.putIfAbsent("k", "mine").report().alone()).isTrue();
        assertThat(node.received).extracting(FakeNode.Received::kind).containsExactly("put", "delete", "put");
        assertThat(node.store.values("k")).containsExactly("mine");
    }

    @Test
    void warnsOnceThatIfCurrentDoesNotApply() {
        Logger log = (Logger) LoggerFactory.getLogger(QuorateClient.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            bucket.putIfAbsent("one", "v", WriteOptions.DEFAULT.withIfCurrent(true));
            bucket.putIfAbsent("two", "v", WriteOptions.DEFAULT.withIfCurrent(true));
        } finally {
            log.detachAppender(lines);
        }

        assertThat(lines.list)
                .filteredOn(line -> line.getMessage().contains("ignores ifCurrent"))
                .hasSize(1);
        assertThat(node.received).hasSize(2).allMatch(FakeNode.Received::ifAbsent);
    }

    @Test
    void givesUpAfterFiveContestedRounds() {
        node.putReport = report -> report.setContested(true).setAlone(false);

        assertThat(failure().details()).containsEntry("contested", "true");
        assertThat(node.count("put")).isEqualTo(5);
        assertThat(node.store.values("k")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ONE, QUORUM", "DEFAULT, QUORUM", "LOCAL_QUORUM, LOCAL_QUORUM"})
    void withoutAVerdictAStrictMajorityConfirmsTheValue(Consistency written, Consistency read) {
        node.putReport = report -> report.setAlone(false);

        assertThat(bucket.putIfAbsent("k", "mine", WriteOptions.DEFAULT.withConsistency(written))
                        .value())
                .isEqualTo("mine");
        assertThat(List.copyOf(node.operations).get(1).getGet().getOptions())
                .isEqualTo(
                        Options.toWire(ReadOptions.DEFAULT.withConsistency(read).withMode(Mode.STRICT)));
    }

    @ParameterizedTest
    @CsvSource({"theirs", "mine"})
    void aRivalThatOnlyTheReadShowsWinsEvenWithEqualBytes(String rival) {
        node.rival = rival;
        node.putReport = report -> report.setContested(false);

        QuorateException failure = failure();
        assertThat(failure.reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(failure.details()).containsEntry("contested", "true");
        assertThat(node.store.values("k")).containsExactly(rival);
    }

    @Test
    void aValueOnAMinorityIsNoSuccess() {
        node.putReport = report -> report.setAlone(false).setPrimaries(1);
        assertUnconfirmed("1 of the 2 owners");
    }

    @Test
    void aValueThatCannotBeCheckedIsNoSuccess() {
        node.putReport = report -> report.setAlone(false);
        node.reaction = request -> request.kind().equals("get")
                ? FakeNode.refuse(Code.UNAVAILABLE, "NOT_ENOUGH_REPLICAS_ALIVE")
                : new Reaction.Serve();
        assertUnconfirmed("NOT_ENOUGH_REPLICAS_ALIVE");
    }

    private void assertUnconfirmed(String cause) {
        QuorateException failure = failure();
        assertThat(failure.reason()).isEqualTo(Reason.QUORUM_NOT_MET);
        assertThat(failure.outcomeUnknown()).isTrue();
        assertThat(failure).hasMessageContainingAll("may not be the only one", cause);
        assertThat(node.store.values("k")).containsExactly("mine");
    }
}
