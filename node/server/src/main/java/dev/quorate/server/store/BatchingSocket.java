package dev.quorate.server.store;

import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;

/**
 * Lies below TLS, and passes many of its records to the kernel at once. Apache's client writes a body in steps of 8 KiB, and TLS would send each with a call
 * of its own. What is written goes out at the latest when the socket is read, so this suits only a protocol in
 * which one thread sends and then waits for an answer, as HTTP/1.1 does. Any thread may close it.
 */
// The connected socket has its own locks.
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class BatchingSocket extends Socket {
    private static final int BATCH_BYTES = 64 << 10;

    private final Socket connected;
    private final OutputStream batch;

    BatchingSocket(Socket connected) throws IOException {
        this.connected = connected;
        this.batch = new BufferedOutputStream(connected.getOutputStream(), BATCH_BYTES);
    }

    /** It ignores {@code flush}, which TLS calls after each record. */
    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                batch.write(one);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                batch.write(bytes, offset, length);
            }
        };
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(connected.getInputStream()) {
            @Override
            public int read() throws IOException {
                batch.flush();
                return in.read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                batch.flush();
                return in.read(bytes, offset, length);
            }
        };
    }

    @Override
    public void shutdownOutput() throws IOException {
        batch.flush();
        connected.shutdownOutput();
    }

    /** Sends nothing more, so it also ends a write that is blocked. */
    @Override
    public void close() throws IOException {
        connected.close();
    }

    @Override
    public void shutdownInput() throws IOException {
        connected.shutdownInput();
    }

    @Override
    public boolean isConnected() {
        return connected.isConnected();
    }

    @Override
    public boolean isBound() {
        return connected.isBound();
    }

    @Override
    public boolean isClosed() {
        return connected.isClosed();
    }

    @Override
    public boolean isInputShutdown() {
        return connected.isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return connected.isOutputShutdown();
    }

    @Override
    public InetAddress getInetAddress() {
        return connected.getInetAddress();
    }

    @Override
    public int getPort() {
        return connected.getPort();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return connected.getRemoteSocketAddress();
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
        return connected.getLocalSocketAddress();
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return connected.getSoTimeout();
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        connected.setSoTimeout(millis);
    }

    @Override
    public int getSoLinger() throws SocketException {
        return connected.getSoLinger();
    }

    @Override
    public void setSoLinger(boolean on, int seconds) throws SocketException {
        connected.setSoLinger(on, seconds);
    }
}
