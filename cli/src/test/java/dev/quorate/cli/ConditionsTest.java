package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Report;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Of the writers that pass one check in a bucket of siblings, at most one exits with 0. */
class ConditionsTest {
    private static final String CLAIM = "put k mine --if-absent";
    private static final Report ALONE =
            FakeNode.report().toBuilder().setAlone(true).build();
    private static final Report CONTESTED =
            FakeNode.report().toBuilder().setContested(true).build();

    @TempDir
    Path folder;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aContestedClaimIsWithdrawnAndMadeAgain() {
        node.putReports.add(CONTESTED);
        node.putReports.add(ALONE);

        assertThat(kvctl(CLAIM + " --ttl 1h --return-siblings").exitCode()).isZero();

        assertThat(node.puts).hasSize(2).noneMatch(put -> put.getOptions().getReturnSiblings());
        assertThat(node.deletes).singleElement().satisfies(delete -> {
            assertThat(delete.getContext().toStringUtf8()).isEqualTo("after");
            assertThat(delete.getOptions().getIfAbsent()).isFalse();
            assertThat(delete.getOptions().hasExpireAfter()).isFalse();
        });
    }

    @Test
    void aClaimThatStaysContestedLeavesNoValue() {
        node.putReports.addAll(Collections.nCopies(5, CONTESTED));

        Run run = kvctl(CLAIM);

        assertThat(run.exitCode()).isEqualTo(6);
        assertThat(run.out()).isEmpty();
        assertThat(node.deletes).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"mine, 2, 0, 0", "mine, 1, 8, 0", "'', 2, 8, 0", "mine theirs, 2, 0, 1", "theirs, 2, 0, 1"})
    void aMajorityIsReadIfTheOwnersCouldNotTell(String values, int owners, int exitCode, int withdrawals) {
        node.putReports.add(FakeNode.report().toBuilder().setPrimaries(owners).build());
        node.putReports.add(ALONE);
        GetResponse.Builder found = GetResponse.newBuilder().setReport(FakeNode.report());
        for (String value : values.isEmpty() ? new String[0] : values.split(" ", -1)) {
            found.addSiblings(FakeNode.sibling(value, value));
        }
        node.found = found.build();

        assertThat(kvctl(CLAIM).exitCode()).isEqualTo(exitCode);

        assertThat(node.deletes).hasSize(withdrawals);
    }

    @Test
    void aContestedReplacementStaysAndIsNoSuccess() {
        String replace = "put k mine --if-current --context AAAA";
        node.putReports.add(ALONE);
        node.putReports.add(CONTESTED);

        assertThat(kvctl(replace).exitCode()).isZero();
        assertThat(kvctl(replace).exitCode()).isEqualTo(9);
        assertThat(kvctl(replace).exitCode()).isEqualTo(8);
        assertThat(node.deletes).isEmpty();
    }

    private Run kvctl(String command) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint()), "", command.split(" "));
    }
}
