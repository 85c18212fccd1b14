package dev.quorate.server.grpc;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.quorate.core.operation.ClientTransaction;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Creates statuses that every client can receive. A status is part of the headers, of which clients accept 8 KiB by default, and each text is in them up
 * to three times: as the message, and encoded again with the details. Names from requests, and lists that grow with the cluster, have no limit of their own,
 * so they get one here.
 */
public final class BoundedStatus {
    static final String DOMAIN = "quorate.dev";

    /** Of one detail. */
    static final int DETAIL_CHARS = 240;

    /** Bytes that all copies of the message may have in the headers. */
    private static final int MESSAGE_COST = 4_000;

    /** The same for the details. */
    private static final int DETAILS_COST = 1_800;

    private static final String CUT = "...";

    private BoundedStatus() {}

    /**
     * @param retryMillis 0: no delay is suggested
     * @param field the wrong field of a request; empty if there is none
     */
    static Status of(
            Code code, String reason, String message, Map<String, String> details, int retryMillis, String field) {
        String text = cutMessage(message);
        Status.Builder status = Status.newBuilder().setCode(code.getNumber()).setMessage(text);
        ErrorInfo.Builder info = ErrorInfo.newBuilder().setReason(reason).setDomain(DOMAIN);
        int cost = 0;
        for (Map.Entry<String, String> detail : details.entrySet()) {
            if (detail.getKey().equals(ClientTransaction.FAILED)) {
                // Programs need all of it. It has at most 4 KiB, and comes with a short message.
                info.putMetadata(detail.getKey(), detail.getValue());
                continue;
            }
            String value = shorten(detail.getValue());
            cost += cost(detail.getKey(), false) + cost(value, false);
            if (cost <= DETAILS_COST) {
                info.putMetadata(detail.getKey(), value);
            }
        }
        status.addDetails(Any.pack(info.build()));
        if (retryMillis > 0) {
            RetryInfo.Builder retry =
                    RetryInfo.newBuilder().setRetryDelay(ProtoValues.duration(retryMillis * 1_000_000L));
            status.addDetails(Any.pack(retry.build()));
        }
        if (!field.isEmpty()) {
            status.addDetails(Any.pack(BadRequest.newBuilder()
                    .addFieldViolations(BadRequest.FieldViolation.newBuilder()
                            .setField(shorten(field))
                            .setDescription(text)
                            .setReason(reason))
                    .build()));
        }
        return status.build();
    }

    /** The details, each shortened to its limit. */
    static SortedMap<String, String> shorten(Map<String, String> details) {
        SortedMap<String, String> shorter = new TreeMap<>();
        details.forEach((name, value) -> shorter.put(name, shorten(value)));
        return shorter;
    }

    /** Cuts a list after one of its entries, and adds how many are missing. */
    public static String shorten(String value) {
        if (value.length() <= DETAIL_CHARS) {
            return value;
        }
        int comma = value.lastIndexOf(',', DETAIL_CHARS);
        if (comma < 0) {
            return cut(value, DETAIL_CHARS) + CUT;
        }
        long missing = value.chars().skip(comma).filter(c -> c == ',').count();
        return value.substring(0, comma) + "," + CUT + " (" + missing + " more)";
    }

    private static String cutMessage(String message) {
        int cost = 0;
        for (int i = 0; i < message.length(); i++) {
            cost += cost(message.charAt(i), true);
            if (cost > MESSAGE_COST) {
                return cut(message, i) + CUT;
            }
        }
        return message;
    }

    /** Does not split a character. */
    private static String cut(String text, int length) {
        return text.substring(0, Character.isHighSurrogate(text.charAt(length - 1)) ? length - 1 : length);
    }

    private static int cost(String text, boolean message) {
        int cost = 0;
        for (int i = 0; i < text.length(); i++) {
            cost += cost(text.charAt(i), message);
        }
        return cost;
    }

    /** Bytes in the headers: four for three where it is encoded with the details, three for one where the message is escaped. */
    private static int cost(char c, boolean message) {
        int bytes = c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        int escaped = c < ' ' || c == '%' || c > '~' ? 3 * bytes : 1;
        return message ? escaped + 3 * bytes : 2 * bytes;
    }
}
