package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of a ring in format 2: sections of tag, length and bytes, by ascending tag. A whole ring has those that hold something, and a delta those
 * that differ. So a new feature needs a new tag, and no new format.
 */
final class RingSections {
    private static final int LINKS = 1;
    private static final int MAX_TEXT = 1024;

    private RingSections() {}

    /** @param base the ring that the reader has; null if it has none */
    static void write(ByteWriter out, @Nullable RingState base, RingState state) {
        if (!state.linksEver().equals(base == null ? List.of() : base.linksEver())) {
            out.varint(LINKS);
            out.sized(links(state.linksEver()));
        }
    }

    /** Reads to the end of the input. */
    static void read(ByteReader in, RingEdit edit) {
        for (int tag = 0; in.left() > 0; ) {
            tag = in.intBetween(tag + 1, LINKS, "section");
            ByteReader section = new ByteReader(in.sized("bytes of a section"));
            List<ClusterLink> links = links(section);
            if (links.equals(edit.links)) {
                throw in.malformed("a section that changes nothing");
            }
            edit.links(links);
        }
    }

    private static Bytes links(List<ClusterLink> links) {
        ByteWriter out = new ByteWriter(256);
        for (ClusterLink link : links) {
            out.text(link.name());
            out.text(link.clusterId());
            out.varint(link.number());
            out.varint(link.addresses().size());
            link.addresses().forEach(out::text);
            // The place of the other cluster's certificate authority, for links over TLS.
            out.text("");
        }
        return out.bytes();
    }

    private static List<ClusterLink> links(ByteReader in) {
        List<ClusterLink> links = new ArrayList<>();
        while (in.left() > 0) {
            String name = in.text(MAX_TEXT, "name of a link");
            String clusterId = in.text(MAX_TEXT, "cluster id");
            int number = in.intBetween(0, Integer.MAX_VALUE, "cluster number");
            List<String> addresses = new ArrayList<>();
            for (int left = in.count(ClusterLink.MAX_ADDRESSES, "addresses"); left > 0; left--) {
                addresses.add(in.text(MAX_TEXT, "address"));
            }
            in.text(0, "authority");
            links.add(new ClusterLink(name, clusterId, number, addresses));
        }
        return links;
    }
}
