package dev.quorate.redis.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.function.Consumer;

/** The two versions of the protocol, and how each encodes a reply. Requests are the same in both. */
public enum Protocol {
    RESP2,
    RESP3;

    private static final byte[] LINE_END = {'\r', '\n'};

    /** @param out takes the pieces of the encoding, and must not change them */
    public void encode(Reply reply, Consumer<byte[]> out) {
        if (reply instanceof Reply.Bulk bulk) {
            bulk(bulk.bytes(), out);
        } else if (reply instanceof Reply.Status status) {
            line('+', status.text(), out);
        } else if (reply instanceof Reply.Int number) {
            line(':', number.value(), out);
        } else if (reply instanceof Reply.Failure failure) {
            line('-', failure.text(), out);
        } else if (reply instanceof Reply.Array array) {
            line('*', array.elements().size(), out);
            array.elements().forEach(element -> encode(element, out));
        } else if (reply instanceof Reply.Pairs pairs) {
            int count = pairs.elements().size();
            line(this == RESP2 ? '*' : '%', this == RESP2 ? count : count / 2, out);
            pairs.elements().forEach(element -> encode(element, out));
        } else if (reply instanceof Reply.Scored scored) {
            scored(scored.elements(), out);
        } else if (reply instanceof Reply.Verbatim text) {
            verbatim(text.format() + ':', text.bytes(), out);
        } else if (reply instanceof Reply.Members members) {
            line(this == RESP2 ? '*' : '~', members.elements().size(), out);
            members.elements().forEach(element -> encode(element, out));
        } else if (reply instanceof Reply.Numeral numeral) {
            numeral(numeral, out);
        } else if (this == RESP2) {
            line(reply instanceof Reply.NilArray ? '*' : '$', -1, out);
        } else {
            line('_', "", out);
        }
    }

    private void scored(List<Reply> elements, Consumer<byte[]> out) {
        line('*', this == RESP2 ? elements.size() : elements.size() / 2, out);
        for (int i = 0; i < elements.size(); i++) {
            if (this == RESP3 && i % 2 == 0) {
                line('*', 2, out);
            }
            encode(elements.get(i), out);
        }
    }

    private void numeral(Reply.Numeral numeral, Consumer<byte[]> out) {
        if (this == RESP2) {
            bulk(Bytes.latin1(numeral.text()), out);
        } else {
            line(numeral.type(), numeral.text(), out);
        }
    }

    private void verbatim(String format, Bytes text, Consumer<byte[]> out) {
        if (this == RESP2) {
            bulk(text, out);
            return;
        }
        line('=', format.length() + text.length(), out);
        out.accept(format.getBytes(ISO_8859_1));
        out.accept(text.array());
        out.accept(LINE_END);
    }

    private static void bulk(Bytes bytes, Consumer<byte[]> out) {
        line('$', bytes.length(), out);
        out.accept(bytes.array());
        out.accept(LINE_END);
    }

    private static void line(char type, Object content, Consumer<byte[]> out) {
        out.accept((type + content.toString() + "\r\n").getBytes(ISO_8859_1));
    }
}
