package dev.quorate.sdk;

import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;

/** The only class that calls Jackson, so that all others load without that optional dependency. The JVM ignores an annotation that it cannot find. */
final class JacksonCodecs {
    // Values that were stored before a record got a further number must stay readable.
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .addModule(new SimpleModule()
                    .setDeserializerModifier(new ExactNumbers())
                    .addDeserializer(
                            OptionalInt.class,
                            new OptionalNumber<>(Integer.class, OptionalInt::of, OptionalInt.empty()))
                    .addDeserializer(
                            OptionalLong.class,
                            new OptionalNumber<>(Long.class, OptionalLong::of, OptionalLong.empty()))
                    .addDeserializer(
                            OptionalDouble.class,
                            new OptionalNumber<>(Double.class, OptionalDouble::of, OptionalDouble.empty())))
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

    /** Has the deserializers of numbers refuse what they would round or cut off without an error. */
    private static final class ExactNumbers extends ValueDeserializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
            return checking(bean.getBeanClass(), deserializer);
        }

        @Override
        public ValueDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config,
                ArrayType array,
                BeanDescription.Supplier bean,
                ValueDeserializer<?> deserializer) {
            Class<?> element = array.getContentType().getRawClass();
            return element.isPrimitive() ? checking(element, deserializer) : deserializer;
        }

        private static ValueDeserializer<?> checking(Class<?> type, ValueDeserializer<?> deserializer) {
            NumberType number = NumberType.of(type);
            return number == null ? deserializer : new Checking(number, deserializer);
        }
    }

    /** Jackson's own deserializers of these types pass no modifier. */
    private static final class OptionalNumber<N, O> extends ValueDeserializer<O> {
        private final Class<N> type;
        private final Function<N, O> present;
        private final O empty;

        OptionalNumber(Class<N> type, Function<N, O> present, O empty) {
            this.type = type;
            this.present = present;
            this.empty = empty;
        }

        @Override
        public O deserialize(JsonParser parser, DeserializationContext context) {
            N number = context.readValue(parser, type);
            return number == null ? empty : present.apply(number);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return empty;
        }
    }

    /** Reads a number, or an array of primitive numbers. */
    private static final class Checking extends DelegatingDeserializer {
        private final NumberType type;

        Checking(NumberType type, ValueDeserializer<?> deserializer) {
            super(deserializer);
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
            return new Checking(type, deserializer);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            check(parser);
            if (!parser.isExpectedStartArrayToken()) {
                return super.deserialize(parser, context);
            }
            JsonParser elements = new JsonParserDelegate(parser) {
                @Override
                public JsonToken nextToken() {
                    JsonToken token = super.nextToken();
                    check(parser);
                    return token;
                }
            };
            return super.deserialize(elements, context);
        }

        private void check(JsonParser parser) {
            if (parser.hasToken(JsonToken.VALUE_NUMBER_INT) && type.mayRoundIntegers()) {
                type.checkInteger(parser.getString());
            } else if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                type.checkDecimal(parser.getString());
            }
        }
    }
}
