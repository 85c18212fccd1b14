package dev.quorate.cli.connect;

import dev.quorate.certificates.Credential;
import dev.quorate.sdk.transport.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;

/**
 * A temporary file with kvctl's certificate, which the SDK reads for each new connection. It is rewritten until kvctl ends, because a command may run for
 * longer than an administrator's certificate is valid.
 */
final class CertificateFile extends TimerTask {
    private static final long RENEWAL_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final Timer RENEWALS = new Timer("certificate renewal", true);

    private final ClientTls.Source<Credential> source;
    private final Path path;

    CertificateFile(ClientTls.Source<Credential> source) throws IOException {
        this.source = source;
        this.path = Files.createTempFile("kvctl-", ".pem");
        path.toFile().deleteOnExit();
        write();
        RENEWALS.schedule(this, RENEWAL_MILLIS, RENEWAL_MILLIS);
    }

    Path path() {
        return path;
    }

    private void write() throws IOException {
        String pem = source.read().pem();
        Path next = Files.createTempFile("kvctl-", ".pem");
        try {
            Files.move(Files.writeString(next, pem), path, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    @Override
    public void run() {
        try {
            write();
        } catch (IOException unreadableOrFull) {
            // The present certificate stays, and the next turn tries again.
        }
    }
}
