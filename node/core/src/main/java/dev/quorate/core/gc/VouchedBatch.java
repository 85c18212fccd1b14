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
import java.util.function.Supplier;

/** A batch with the answers to its first question. Only the process that has encoded it reads it again, so the encoding is no part of the storage format. */
record VouchedBatch(KeyBatch batch, List<PeerReply.Vouched> byCluster) {
    /** Of the keys to which no member objected, in a set of the caller's own. */
    BitSet positions() {
        BitSet positions = batch.all();
        byCluster.forEach(answer -> answer.testimonies().forEach(testimony -> positions.andNot(testimony.objecting())));
        return positions;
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
            answer.testimonies().forEach(testimony -> write(out, testimony));
            out.fixed64(answer.floor());
            out.varint(answer.admitted());
            out.varint(answer.links().size());
            answer.links().forEach(out::varint);
        }
        batch.write(out);
        return out.bytes();
    }

    private static void write(ByteWriter out, Testimony testimony) {
        out.varint(testimony.moment().node().number());
        out.fixed64(testimony.moment().boot());
        out.fixed64(testimony.moment().removals());
        out.sized(Bytes.owning(testimony.holding().toByteArray()));
        out.sized(Bytes.owning(testimony.objecting().toByteArray()));
    }

    static VouchedBatch decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        List<PeerReply.Vouched> byCluster = list(in, () -> answer(in));
        KeyBatch batch = KeyBatch.read(in);
        in.end();
        return new VouchedBatch(batch, byCluster);
    }

    private static PeerReply.Vouched answer(ByteReader in) {
        return new PeerReply.Vouched(
                list(in, () -> testimony(in)), in.fixed64(), (int) in.varint(), list(in, () -> (int) in.varint()));
    }

    private static Testimony testimony(ByteReader in) {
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
