package dev.quorate.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.StoreJobResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UploadedSnapshotTest {
    @Test
    void warnsOfASeriesThatPruningHasKeptAndDoesNotFail() {
        UploadedSnapshot uploaded = new UploadedSnapshot(
                new TakenSnapshot(new TreeMap<>(), new TreeMap<>(), FinishSnapshotResponse.getDefaultInstance()),
                new StoreNodes.Outcomes<>(new TreeMap<>(), new TreeMap<>()),
                StoreJobResult.newBuilder()
                        .addKeptForArchive("s3://backups/old")
                        .build());
        List<String> lines = new ArrayList<>();
        uploaded.explain(lines::add);

        assertThat(lines).anyMatch(line -> line.startsWith("warning: pruning has kept s3://backups/old"));
        uploaded.requireNoFailure();
    }
}
