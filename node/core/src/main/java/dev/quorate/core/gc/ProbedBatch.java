package dev.quorate.core.gc;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.Testimony;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A batch with the answers of the clusters to its first probe. Only the process that has encoded it reads it again, so the encoding is no part of the storage format. */
record ProbedBatch(KeyBatch batch, List<PeerReply.Vouched> byCluster) {
    /** Of the keys to which no member objected, in a set of the caller's own. */
    BitSet positions() {
        BitSet positions = batch.all();
        byCluster.forEach(answer -> answer.testimonies().forEach(vote -> positions.andNot(vote.objecting())));
        return positions;
    }

    /** Of the keys for which every member of every cluster repeats its first vote in these answers. */
    BitSet confirmedBy(List<PeerReply.Vouched> answers) {
        BitSet positions = positions();
        for (int i = 0; i < answers.size(); i++) {
            clearUnconfirmed(positions, byCluster.get(i), answers.get(i));
        }
        return positions;
    }

    private static void clearUnconfirmed(BitSet positions, PeerReply.Vouched first, PeerReply.Vouched second) {
        if (!hasSameMembers(first, second)) {
            positions.clear();
            return;
        }
        SortedMap<NodeId, BitSet> held = new TreeMap<>();
        first.testimonies().forEach(vote -> held.put(vote.moment().node(), vote.holding()));
        for (Testimony vote : second.testimonies()) {
            positions.andNot(vote.objecting());
            // Also a member that has gained the record may have held an old value in between (rules.md G3).
            BitSet changed = (BitSet) vote.holding().clone();
            changed.xor(held.getOrDefault(vote.moment().node(), new BitSet()));
            positions.andNot(changed);
        }
    }

    /** Whether a cluster had the same members at both probes, and no other in between (rules.md G9). */
    private static boolean hasSameMembers(PeerReply.Vouched first, PeerReply.Vouched second) {
        return first.admitted() == second.admitted() && nodesOf(first).equals(nodesOf(second));
    }

    private static List<NodeId> nodesOf(PeerReply.Vouched answer) {
        return answer.testimonies().stream().map(vote -> vote.moment().node()).toList();
    }

    List<Testimony.Moment> moments(int cluster) {
        return byCluster.get(cluster).testimonies().stream()
                .map(Testimony::moment)
                .toList();
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(256);
        out.varint(byCluster.size());
        for (PeerReply.Vouched answer : byCluster) {
            out.varint(answer.testimonies().size());
            answer.testimonies().forEach(vote -> write(out, vote));
            out.fixed64(answer.floor());
            out.varint(answer.admitted());
            out.varint(answer.links().size());
            answer.links().forEach(out::varint);
        }
        batch.write(out);
        return out.bytes();
    }

    private static void write(ByteWriter out, Testimony vote) {
        out.varint(vote.moment().node().number());
        out.fixed64(vote.moment().boot());
        out.fixed64(vote.moment().removals());
        out.sized(Bytes.owning(vote.holding().toByteArray()));
        out.sized(Bytes.owning(vote.objecting().toByteArray()));
    }

    static ProbedBatch decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        List<PeerReply.Vouched> byCluster = list(in, () -> answer(in));
        KeyBatch batch = KeyBatch.read(in);
        in.end();
        return new ProbedBatch(batch, byCluster);
    }

    private static PeerReply.Vouched answer(ByteReader in) {
        return new PeerReply.Vouched(
                list(in, () -> vote(in)), in.fixed64(), (int) in.varint(), list(in, () -> (int) in.varint()));
    }

    private static Testimony vote(ByteReader in) {
        return new Testimony(
                new Testimony.Moment(new NodeId((int) in.varint()), in.fixed64(), in.fixed64()),
                BitSet.valueOf(in.sized("bytes of positions").unsafeArray()),
                BitSet.valueOf(in.sized("bytes of positions").unsafeArray()));
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            list.add(element.get());
        }
        return list;
    }
}
