package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.ListTransfersRequest;
import dev.quorate.proto.admin.v1.ListTransfersResponse;
import dev.quorate.proto.admin.v1.ListTransfersResponse.Transfer;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.Move;
import dev.quorate.proto.admin.v1.MoveKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** All transfers, as reported by the nodes that carry them out. Each node knows only its own, so all are asked. */
record Transfers(long ringVersion, boolean paused, List<Transfer> list, SortedMap<String, String> silent) {
    private static final String QUEUED = "QUEUED";

    static Transfers of(AdminConnection admin) {
        long version = 0;
        boolean paused = false;
        List<Transfer> latest = List.of();
        List<ListTransfersResponse> answers = new ArrayList<>();
        SortedMap<String, String> silent = new TreeMap<>();
        for (Member member : ClusterChanges.withDisks(admin)) {
            try {
                answers.add(admin.callAt(
                        member.getAdminAddress(),
                        stubs -> stubs.cluster().listTransfers(ListTransfersRequest.getDefaultInstance())));
            } catch (CommandFailure failure) {
                silent.put(member.getId(), failure.text());
            }
        }
        SortedMap<Long, Transfer> told = new TreeMap<>();
        SortedMap<Long, Transfer> toldByDriver = new TreeMap<>();
        for (ListTransfersResponse answer : answers) {
            // The answer with the latest ring decides: moves that it lacks have finished, even if other nodes still
            // list them.
            if (answer.getRingVersion() >= version) {
                version = answer.getRingVersion();
                paused = answer.getPaused();
                latest = answer.getTransfersList();
            }
            for (Transfer transfer : answer.getTransfersList()) {
                long id = transfer.getMove().getId();
                if (driver(transfer.getMove()).equals(answer.getNode())) {
                    toldByDriver.put(id, transfer);
                } else if (!transfer.getState().isEmpty()) {
                    told.put(id, transfer);
                }
            }
        }
        // Both ends report a move; the end that drives it has complete counts.
        told.putAll(toldByDriver);
        List<Transfer> list = latest.stream()
                .map(transfer -> told.getOrDefault(transfer.getMove().getId(), transfer))
                .toList();
        return new Transfers(version, paused, list, silent);
    }

    private static String driver(Move move) {
        return move.getKind() == MoveKind.MOVE_KIND_RECOVER || move.getKind() == MoveKind.MOVE_KIND_GROW
                ? move.getTo()
                : move.getFrom();
    }

    private static boolean queued(Transfer transfer) {
        return transfer.getState().isEmpty() || transfer.getState().equals(QUEUED);
    }

    List<Transfer> active() {
        return list.stream().filter(transfer -> !queued(transfer)).toList();
    }

    /** The number of waiting moves for each sender and receiver. */
    List<Waiting> waiting() {
        SortedMap<String, Waiting> pairs = new TreeMap<>();
        for (Transfer transfer : list) {
            if (queued(transfer)) {
                String from = transfer.getMove().getFrom();
                String to = transfer.getMove().getTo();
                pairs.merge(
                        from + " " + to,
                        new Waiting(from, to, 1),
                        (one, more) -> new Waiting(from, to, one.slots() + more.slots()));
            }
        }
        return List.copyOf(pairs.values());
    }

    /** Waiting moves between two nodes. */
    record Waiting(String from, String to, int slots) {}
}
