package dev.quorate.dynamodb.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.Sha256;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Value;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The {@code ClientRequestToken} of a transaction. The commit creates its key in the namespace's bucket, with the digest of the actions (DB9).
 *
 * @param receipt what that key holds once these actions are committed
 */
record RequestToken(Key key, StoredItem receipt) {
    private static final int MAX_LENGTH = 36;
    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final Set<String> SET_TYPES = Set.of("SS", "NS", "BS");

    /** Null if the request has none. */
    static @Nullable RequestToken read(Parameters request, List<Parameter> actions, String namespace) {
        if (!request.has("ClientRequestToken")) {
            return null;
        }
        // Each token is a partition of its own, which spreads them over the nodes.
        String name = "token-"
                + Sha256.hex(request.required("ClientRequestToken")
                        .string(1, MAX_LENGTH)
                        .getBytes(UTF_8)) + "/digest";
        MessageDigest all = Sha256.digest();
        actions.forEach(
                action -> all.update(action.<byte[]>tokens("TransactWriteItem", parser -> digestOf("", parser))));
        Item receipt = new Item(Map.of("digest", new AttributeValue.BinaryValue(ByteString.copyFrom(all.digest()))));
        return new RequestToken(Key.of(namespace, name), StoredItem.of(receipt));
    }

    /** @throws DynamoException if the token has committed other actions */
    boolean hasCommitted(Drafts<ItemState> drafts) {
        Value stored = drafts.get(key).value();
        if (stored != null && !Arrays.equals(stored.bytes(), receipt.json())) {
            throw new DynamoException(
                    ErrorType.IDEMPOTENT_PARAMETER_MISMATCH,
                    "A transaction with other actions has used this ClientRequestToken in the last 10 minutes; nothing was written. Use a new token");
        }
        return stored != null;
    }

    /** Only reads the token, and answers as {@link #hasCommitted} does. */
    Unit<ItemState, Boolean> lookup() {
        return new Unit<>() {
            @Override
            public Set<Key> keys() {
                return Set.of(key);
            }

            @Override
            public Boolean apply(Drafts<ItemState> drafts) {
                return hasCommitted(drafts);
            }

            @Override
            public long weightBytes(Boolean answer) {
                return 0;
            }

            @Override
            public boolean passesQueues() {
                return true;
            }
        };
    }

    void commit(Drafts<ItemState> drafts) {
        drafts.get(key).put(receipt, drafts.nowMillis() + LIFETIME.toMillis());
    }

    /** Of a named value. The order of an object's members and of a set's does not count, since a program that builds its request again may change it. */
    private static byte[] digestOf(String name, JsonParser parser) {
        MessageDigest digest = Sha256.digest();
        JsonToken first = parser.currentToken();
        digest.update(name.getBytes(UTF_8));
        // UTF-8 has no such byte.
        digest.update((byte) -1);
        digest.update((byte) first.id());
        if (first.isScalarValue()) {
            return digest.digest(parser.getString().getBytes(UTF_8));
        }
        boolean isOrdered = first == JsonToken.START_ARRAY && !SET_TYPES.contains(name);
        BigInteger sum = BigInteger.ZERO;
        for (JsonToken next = parser.nextToken(); !next.isStructEnd(); next = parser.nextToken()) {
            String member = next == JsonToken.PROPERTY_NAME ? parser.currentName() : "";
            if (next == JsonToken.PROPERTY_NAME && parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            if (isOrdered) {
                digest.update(digestOf(member, parser));
            } else {
                sum = sum.add(new BigInteger(digestOf(member, parser)));
            }
        }
        return digest.digest(sum.toByteArray());
    }
}
