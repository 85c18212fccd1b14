package dev.quorate.sdk;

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
        return Codec.of(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, type));
    }
}
