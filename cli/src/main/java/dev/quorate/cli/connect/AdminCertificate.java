package dev.quorate.cli.connect;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.PemException;
import dev.quorate.sdk.transport.ClientTls;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The certificate that kvctl issues for itself with the key of the authority. It is valid for an hour, and replaced shortly before its end. */
final class AdminCertificate implements ClientTls.Source<Credential> {
    /** For nodes whose clock is ahead. */
    private static final Duration LEAST_REMAINING = Duration.ofMinutes(15);

    private static final Duration LONGEST_KEPT = Duration.ofHours(2);

    private final Path ca;
    private final @Nullable Path cacheFolder;
    private final Clock clock;
    private @Nullable Credential held;

    /** @param cacheFolder null to keep the certificate in memory only */
    AdminCertificate(Path ca, @Nullable Path cacheFolder, Clock clock) {
        this.ca = ca;
        this.cacheFolder = cacheFolder;
        this.clock = clock;
    }

    @Override
    public synchronized Credential read() throws PemException {
        Authority authority = Authority.read(ca);
        Instant now = clock.instant();
        authority.requireUnexpired(ca.toString(), now);
        Credential known = held == null ? cached() : held;
        if (known == null
                || known.end().isBefore(now.plus(LEAST_REMAINING))
                || known.certificate().getNotBefore().toInstant().isAfter(now)
                || !authority.issued(known)) {
            known = authority.issueAdmin(System.getProperty("user.name"), now);
            cache(known, now);
        }
        held = known;
        return known;
    }

    private Path file(Path folder) {
        return folder.resolve(
                "admin-" + Integer.toHexString(ca.toAbsolutePath().toString().hashCode()) + ".pem");
    }

    private @Nullable Credential cached() {
        try {
            return cacheFolder == null ? null : Credential.read(file(cacheFolder), file(cacheFolder));
        } catch (PemException missingOrDamaged) {
            return null;
        }
    }

    private void cache(Credential issued, Instant now) {
        if (cacheFolder == null) {
            return;
        }
        try {
            Files.createDirectories(cacheFolder);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(cacheFolder, "admin-*")) {
                for (Path old : files) {
                    if (Files.getLastModifiedTime(old).toInstant().isBefore(now.minus(LONGEST_KEPT))) {
                        Files.deleteIfExists(old);
                    }
                }
            }
            // A temporary file has mode 600 from the start. Another kvctl may read the cache at the same time.
            Path temporary = Files.createTempFile(cacheFolder, "admin-", ".tmp");
            Files.writeString(temporary, issued.pem());
            Files.move(temporary, file(cacheFolder), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException readOnlyOrFull) {
            // The next command issues a certificate again.
            return;
        }
    }
}
