package dev.quorate.server.app;

import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.metrics.MetricsListener;
import dev.quorate.server.system.NettyEventLoop;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Opens the monitoring port at the first step of a start that asks for it, so that a liveness probe passes during a long one. For the starting thread. */
final class MonitoringPort implements AutoCloseable {
    private final NodeSettings settings;
    private final NettyEventLoop loop;
    private @Nullable MetricsListener listener;

    MonitoringPort(NodeSettings settings, NettyEventLoop loop) {
        this.settings = settings;
        this.loop = loop;
    }

    /** Null without {@code metrics.listen}. */
    @Nullable
    MetricsListener open() throws IOException {
        if (listener == null && settings.metricsListen().isPresent()) {
            listener = new MetricsListener(settings.metricsListen().get().resolveToListen(), loop);
        }
        return listener;
    }

    @Override
    public void close() {
        if (listener != null) {
            listener.close();
        }
    }
}
