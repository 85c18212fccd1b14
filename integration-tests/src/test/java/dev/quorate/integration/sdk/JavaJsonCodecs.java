package dev.quorate.integration.sdk;

import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Resolver;
import java.util.List;
import java.util.Map;

/** The codecs of JSON objects for the {@link JavaDriver}. Its values are texts, so each has the text that its type makes of a value. */
final class JavaJsonCodecs {
    record Line(String sku) {}

    record Order(List<Line> lines, double price, String state) {}

    private static final Codec<String> DOCUMENT = through(Codec.json(Map.class));
    private static final Codec<String> ORDER = through(Codec.json(Order.class));

    private JavaJsonCodecs() {}

    static Bucket<String> bucket(QuorateClient client, String name, String codec) {
        return switch (codec) {
            case "document", "exactDocument" -> client.bucket(name, DOCUMENT);
            case "order" -> client.bucket(name, ORDER);
            case "droppingOrder" -> client.bucket(name, ORDER.droppingUnknown());
            case "firstOrder" -> client.bucket(name, ORDER, orders -> orders.get(0));
            case "latestOrder" -> client.bucket(name, ORDER, Resolver.latest());
            default -> throw new UnsupportedOperationException(codec);
        };
    }

    private static <T> Codec<String> through(Codec<T> typed) {
        return Codec.of(
                text -> typed.encode(typed.decode(Codec.utf8().encode(text))),
                stored -> Codec.utf8().decode(typed.encode(typed.decode(stored))));
    }
}
