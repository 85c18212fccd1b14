import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/** Unary calls with the bytes of UnaryCallsIT. */
class Call implements MethodDescriptor.Marshaller<String> {
    private static final HexFormat HEX = HexFormat.of();

    @Override
    public InputStream stream(String digits) {
        return new ByteArrayInputStream(HEX.parseHex(digits.substring(1)));
    }

    @Override
    public String parse(InputStream bytes) {
        try {
            return HEX.formatHex(bytes.readAllBytes());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static void main(String[] arguments) throws IOException {
        Channel channel = Grpc.newChannelBuilder(arguments[0], InsecureChannelCredentials.create()).build();
        for (String line : new String(System.in.readAllBytes(), StandardCharsets.US_ASCII).split("\n")) {
            String[] parts = line.split(" ");
            MethodDescriptor<String, String> method = MethodDescriptor.newBuilder(new Call(), new Call())
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(parts[0].substring(1))
                    .build();
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of(parts[3], Metadata.ASCII_STRING_MARSHALLER), parts[4]);
            Channel withHeaders = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS).withCompression(parts[2]);
            try {
                System.out.println("0 x" + ClientCalls.blockingUnaryCall(withHeaders, method, options, parts[1]) + " x");
            } catch (StatusRuntimeException error) {
                System.out.println(error.getStatus().getCode().value()
                        + " x" + HEX.formatHex(StatusProto.fromThrowable(error).toByteArray())
                        + " x" + HEX.formatHex(error.getStatus().getDescription().getBytes(StandardCharsets.UTF_8)));
            }
        }
    }
}
