package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchingSocketTest {
    private static final int RECORD_BYTES = 8 << 10;

    private final List<Integer> calls = new ArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            calls.add(length);
            super.write(bytes, offset, length);
        }
    };

    /** It answers with the number of records that it has received by the time of the read. */
    private final Socket echo = new Socket() {
        @Override
        public OutputStream getOutputStream() {
            return sent;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
                @Override
                public int read() {
                    return sent.size() / RECORD_BYTES;
                }
            };
        }

        @Override
        public void shutdownOutput() {}
    };

    @Test
    void recordsGoOutInFewCallsAndAllOfThemBeforeTheAnswerIsRead() throws IOException {
        try (Socket socket = new BatchingSocket(echo)) {
            OutputStream out = socket.getOutputStream();
            for (int record = 0; record < 20; record++) {
                out.write(new byte[RECORD_BYTES]);
                out.flush();
            }

            assertThat(socket.getInputStream().read()).isEqualTo(20);
            assertThat(calls).hasSize(3);
        }
    }

    @Test
    void anOrderlyEndSendsTheRestAndAnAbortDoesNot() throws IOException {
        try (Socket socket = new BatchingSocket(echo)) {
            socket.getOutputStream().write(1);
            socket.shutdownOutput();
            socket.getOutputStream().write(2);
        }

        assertThat(sent.toByteArray()).containsExactly(1);
        assertThat(echo.isClosed()).isTrue();
    }
}
