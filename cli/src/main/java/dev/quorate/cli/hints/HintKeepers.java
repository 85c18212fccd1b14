package dev.quorate.cli.hints;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.AdminConnection.Silent;
import dev.quorate.proto.admin.v1.HintBacklog;
import dev.quorate.proto.admin.v1.ListHintsRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The hints that all nodes store, and the nodes that did not answer and may store some too. */
record HintKeepers(List<Kept> kept, List<Silent> silent) {
    /** The hints of one node for one owner. */
    record Kept(String node, HintBacklog backlog) {}

    /** @param owner whose hints to count; null for all */
    static HintKeepers of(AdminConnection admin, @Nullable String owner) {
        List<Kept> kept = new ArrayList<>();
        ListHintsRequest request = ListHintsRequest.getDefaultInstance();
        List<Silent> silent = admin.askAll(stubs -> stubs.hints().listHints(request), (node, answer) -> {
            for (HintBacklog backlog : answer.getBacklogsList()) {
                if (owner == null || backlog.getOwner().equals(owner)) {
                    kept.add(new Kept(node, backlog));
                }
            }
        });
        return new HintKeepers(kept, silent);
    }

    long keys() {
        return kept.stream().mapToLong(each -> each.backlog().getKeys()).sum();
    }
}
