package dev.quorate.server.grpc.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.Fuzzing;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.server.grpc.wire.Encodings;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The requests of clients that have their own decoders. */
class KvFuzzTest {
    @Test
    void operationsOfAPipeline() throws Exception {
        List<byte[]> valid = LongStream.rangeClosed(1, 100)
                .mapToObj(seed ->
                        new Encodings(new Random(seed), field -> null, Set.of()).any(PipelineRequest.getDescriptor()))
                .filter(bytes -> !Encodings.outcome(() -> PipelineRequest.parseFrom(bytes))
                        .equals(Encodings.INVALID))
                .toList();

        Fuzzing.of(bytes -> Encodings.decode(bytes, OperationBatch::read), InvalidProtocolBufferException.class)
                .from(valid);
    }
}
