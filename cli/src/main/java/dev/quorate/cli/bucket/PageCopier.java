package dev.quorate.cli.bucket;

import com.google.protobuf.ByteString;
import dev.quorate.cli.bulk.BulkTarget;
import dev.quorate.cli.bulk.BulkWriter;
import dev.quorate.cli.bulk.CopyTally;
import dev.quorate.cli.bulk.RowListener;
import dev.quorate.cli.bulk.RowListener.Result;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Gives the pages of a scan to the writer of {@code bucket copy}, and names the keys that a scan could not deliver whole. */
final class PageCopier implements RowListener {
    private final BulkWriter writer;
    private final BulkTarget target;
    private final CopyTally tally;
    private final Set<ByteString> partial = new HashSet<>();

    PageCopier(BulkWriter writer, BulkTarget target, CopyTally tally) {
        this.writer = writer;
        this.target = target;
        this.tally = tally;
    }

    void copy(String from, List<ScanResponse.Entry> page, RotatingConnection cluster) throws InterruptedException {
        Row.Origin origin = new Row.Origin(from, 0);
        List<Row> rows = new ArrayList<>();
        partial.clear();
        for (ScanResponse.Entry entry : page) {
            rows.add(new Row(origin, "", null, entry.getKey(), entry.getSiblingsList()));
            if (entry.getPartial()) {
                partial.add(entry.getKey());
            }
        }
        writer.store(cluster, target, rows, this);
    }

    @Override
    public void ended(Row row, Result result) {
        if (result != Result.KEPT && partial.contains(row.key())) {
            failed(
                    row,
                    "only the concurrent values that fit into one answer were copied; merge them with 'kvctl key"
                            + " resolve', and copy again with --overwrite");
        } else {
            tally.ended(row, result);
        }
    }

    @Override
    public void failed(Row row, String cause) {
        tally.failed(row, cause);
    }
}
