package dev.quorate.sdk;

import java.util.function.Supplier;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The only class that calls Jackson, so that all others load without that optional dependency. The JVM ignores an annotation that it cannot find. */
final class JacksonCodecs {
    // Values that were stored before a record got a further number must stay readable.
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private JacksonCodecs() {}

    static <T> Codec<T> of(Class<T> type) {
        return Codec.of(
                value -> linked(() -> MAPPER.writeValueAsBytes(value)),
                bytes -> linked(() -> MAPPER.readValue(bytes, type)));
    }

    /** Jackson uses some annotations only when it meets a type. An error would pass the handlers of a failed codec. */
    private static <A> A linked(Supplier<A> conversion) {
        try {
            return conversion.get();
        } catch (LinkageError unusable) {
            if (JacksonLibraries.areBlamedBy(unusable)) {
                throw JacksonLibraries.explain(unusable);
            }
            throw unusable;
        }
    }
}
