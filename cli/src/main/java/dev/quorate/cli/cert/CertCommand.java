package dev.quorate.cli.cert;

import com.google.gson.JsonObject;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/** What the commands of {@code cert} share. */
abstract class CertCommand extends KvctlCommand {

    /** The file of {@code --ca}, else that of an installed node. */
    final Path authorityFile() {
        if (options().ca().isEmpty() && !Files.exists(Credentials.DEFAULT_CA)) {
            throw CommandFailure.usage(
                    "no CA is named, and " + Credentials.DEFAULT_CA + " does not exist", "add --ca ca.pem");
        }
        return options().ca().orElse(Credentials.DEFAULT_CA);
    }

    static Authority read(Path file) {
        try {
            return Authority.read(file);
        } catch (PemException unusable) {
            throw CommandFailure.usage(String.valueOf(unusable.getMessage()));
        }
    }

    static Authority readWithKey(Path file) {
        Authority authority = read(file);
        if (!authority.canIssue()) {
            throw CommandFailure.usage(file + " holds no private key", "name the file that kvctl cert ca wrote");
        }
        return authority;
    }

    static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    static String describe(X509Certificate certificate) {
        return certificate.getSubjectX500Principal() + ", valid until "
                + day(certificate.getNotAfter().toInstant());
    }

    final void printPem(String pem) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("pem", pem);
            printJson(json);
        } else {
            print(pem);
        }
    }

    /** @param out null for standard output */
    final void deliverSecret(String pem, @Nullable Path out) {
        NewFile file = NewFile.named(out, terminal());
        if (file == null) {
            protectOutput();
            printPem(pem);
        } else {
            file.writeSecret(pem);
            wrote(file);
        }
    }
}
