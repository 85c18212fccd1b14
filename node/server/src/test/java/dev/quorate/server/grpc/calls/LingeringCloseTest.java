package dev.quorate.server.grpc.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LingeringCloseTest {
    /** More than the client's buffer holds, and less than the server's. */
    private static final int ANSWER_BYTES = 48 << 10;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Socket client = new Socket();

    @AfterEach
    void stop() throws Exception {
        client.close();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
    }

    @Test
    void aClientThatStillSendsGetsTheWholeAnswer() throws Exception {
        ChannelFuture closed = answerAndClose(Duration.ofHours(1));

        client.getOutputStream().write(1);

        assertThat(client.getInputStream().readAllBytes()).hasSize(ANSWER_BYTES);
        assertThat(closed.isDone()).isFalse();
        client.close();
        await().until(closed::isSuccess);
    }

    @Test
    void aClientThatKeepsItsEndOpenIsClosedAtTheLimit() throws Exception {
        await().until(answerAndClose(Duration.ofMillis(1))::isSuccess);
    }

    @Test
    void aSecondRequestClosesAtOnce() throws Exception {
        await().until(answerAndClose(Duration.ofHours(1)).channel().close()::isSuccess);
    }

    /** Returns when the server's loop has taken the request to close. */
    private ChannelFuture answerAndClose(Duration limit) throws Exception {
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.SO_SNDBUF, 4 * ANSWER_BYTES)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addFirst(new LingeringClose(limit));
                        accepted.complete(channel);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        client.setReceiveBufferSize(4096);
        client.connect(listener.localAddress());
        Channel server = accepted.get();
        server.writeAndFlush(Unpooled.wrappedBuffer(new byte[ANSWER_BYTES])).get();
        ChannelFuture closed = server.close();
        // Java closes a registered socket only in the selector's next pass.
        for (int pass = 0; pass < 2; pass++) {
            loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).get();
        }
        return closed;
    }
}
