package dev.quorate.server.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BytesValue;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.model.Bytes;
import dev.quorate.server.grpc.ProtoValues;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireMarshallerTest {
    private final MethodDescriptor.Marshaller<Bytes> reading = WireMarshaller.of(in -> {
        Bytes value = Bytes.EMPTY;
        while (in.next()) {
            value = in.bytes();
        }
        return value;
    });

    private static Bytes value(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private static InputStream stream(Bytes value) {
        return WireMarshaller.sending().stream(
                WireMessage.of(value, (out, bytes) -> out.bytes(BytesValue.VALUE_FIELD_NUMBER, bytes)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 32_764, 32_765, 300_000})
    void aMessageOfAnySizeCanBeDrainedOrRead(int size) throws IOException {
        Bytes value = value(size);
        byte[] expected = BytesValue.of(ProtoValues.wrap(value)).toByteArray();
        InputStream stream = stream(value);
        ByteArrayOutputStream drained = new ByteArrayOutputStream();

        assertThat(stream.available()).isEqualTo(expected.length);
        assertThat(((Drainable) stream).drainTo(drained)).isEqualTo(expected.length);
        assertThat(stream.available()).isZero();
        assertThat(drained.toByteArray()).isEqualTo(expected);
        assertThat(stream(value).readAllBytes()).isEqualTo(expected);
        assertThat(reading.parse(stream(value))).isEqualTo(value);
        assertThat(reading.parse(new ByteArrayInputStream(expected))).isEqualTo(value);
    }

    @Test
    void aValueOutlastsTheNextMessageInTheSameBuffer() {
        Bytes first = reading.parse(stream(value(200)));

        assertThat(reading.parse(stream(value(100)))).isEqualTo(value(100));
        assertThat(first).isEqualTo(value(200));
    }

    @Test
    void invalidBytesFailWithTheCauseThatTheListenerLooksFor() {
        assertThatThrownBy(() -> reading.parse(new ByteArrayInputStream(new byte[] {10, 5, 1})))
                .isInstanceOf(StatusRuntimeException.class)
                .hasCauseInstanceOf(InvalidProtocolBufferException.class);
    }
}
