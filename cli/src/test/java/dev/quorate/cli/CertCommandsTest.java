package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.Role;
import dev.quorate.certificates.Subject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertCommandsTest {
    @TempDir
    Path folder;

    private Path ca;

    @BeforeEach
    void createAuthority() throws Exception {
        ca = Files.writeString(folder.resolve("ca.pem"), cert("ca").out());
    }

    @Test
    void showPrintsNoKey() throws Exception {
        Run shown = cert("show", "--ca", "ca.pem");

        assertThat(shown.out()).isEqualTo(Authority.read(ca).publicPem());
        assertThat(shown.err()).contains("valid until");
    }

    @Test
    void aClientsCertificateNamesItsUserAndEnds() throws Exception {
        Path file = Files.writeString(
                folder.resolve("shop.pem"),
                cert("client", "shop", "--valid", "2d", "--ca", "ca.pem").out());

        Credential shop = Credential.read(file, file);
        assertThat(Authority.read(ca).issued(shop)).isTrue();
        assertThat(Subject.of(shop.certificate())).isEqualTo(new Subject(Role.CLIENT, "shop", List.of()));
        assertThat(Duration.between(Instant.now(), shop.end()).toHours()).isEqualTo(47);
    }

    @Test
    @Tag("full")
    void theAuthorityIsReplacedInTwoStepsBehindALinkAndKeepsItsMode() throws Exception {
        Files.setPosixFilePermissions(ca, PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(folder.resolve("link.pem"), ca);
        Authority former = Authority.read(ca);

        cert("ca", "--add-to", "link.pem");
        Authority both = Authority.read(ca);
        Run declined = Run.of(folder, Map.of(), "n\n", true, "cert", "ca", "--remove-old", "link.pem");
        assertThat(declined.exitCode()).isEqualTo(6);
        assertThat(Authority.read(ca).trusted()).hasSize(2);
        cert("ca", "--remove-old", "link.pem");

        assertThat(both.trusted()).containsExactly(both.issuer(), former.issuer());
        assertThat(Authority.read(ca).trusted()).containsExactly(both.issuer());
        assertThat(Files.getPosixFilePermissions(ca)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("ca.pem", "link.pem");
    }

    @Test
    void whatCannotWorkIsRefusedWithItsCause() throws Exception {
        Files.writeString(folder.resolve("ca.crt"), Authority.read(ca).publicPem());

        assertRefused(cert("client", "shop", "--ca", "ca.crt"), "holds no private key");
        assertRefused(cert("client", "two words", "--ca", "ca.pem"), "a user's name has");
        assertRefused(cert("ca", "--add-to", "none.pem"), "none.pem does not exist");
        assertRefused(cert("ca", "--add-to", "ca.pem", "--remove-old", "ca.pem"), "two steps");
    }

    @Test
    void outWritesASecretForItsOwnerOnly() throws Exception {
        assertThat(cert("ca", "--out", "new.pem").out()).isEmpty();
        assertThat(cert("client", "shop", "--ca", "new.pem", "--out", "shop.pem")
                        .out())
                .isEmpty();
        cert("show", "--ca", "new.pem", "--out", "new.crt");

        Path shop = folder.resolve("shop.pem");
        assertThat(Authority.read(folder.resolve("new.crt"))
                        .vouchesFor(Credential.read(shop, shop).chain(), Instant.now()))
                .isTrue();
        for (Path secret : List.of(shop, folder.resolve("new.pem"))) {
            assertThat(Files.getPosixFilePermissions(secret)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    @Tag("full")
    void outIsCheckedBeforeANodeIsAskedAndAFailureLeavesNoFile() throws Exception {
        String before = Files.readString(ca);
        try (FakeNode node = new FakeNode()) {
            Map<String, String> environment = Map.of("KVCTL_ENDPOINTS", node.endpoint());
            for (String command : List.of(
                    "cert ca --out",
                    "user add a --out",
                    "user token a --out",
                    "cluster family --out",
                    "cluster init --token-out")) {
                assertThat(Run.of(folder, environment, "", (command + " ca.pem").split(" "))
                                .err())
                        .contains("ca.pem already exists");
                assertRefused(Run.of(folder, environment, "", (command + " no/file").split(" ")), "cannot create");
            }
            assertThat(Run.of(folder, environment, "", "user", "token", "a", "--out", "a.token")
                            .exitCode())
                    .isNotZero();
        }
        assertThat(ca).hasContent(before);
        assertThat(folder.resolve("a.token")).doesNotExist();
    }

    @Test
    void anExpiredAuthorityIssuesNothingUntilANewOneIsAdded() throws Exception {
        Files.writeString(
                ca, Authority.create(Instant.now().minus(Duration.ofDays(4000))).pem());

        assertRefused(cert("client", "shop", "--ca", "ca.pem"), "expired at");
        cert("ca", "--add-to", "ca.pem");
        assertThat(cert("client", "shop", "--ca", "ca.pem").exitCode()).isZero();
    }

    private static void assertRefused(Run run, String cause) {
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(cause);
        assertThat(run.out()).isEmpty();
    }

    private Run cert(String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = "cert";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return Run.of(folder, Map.of(), "", all);
    }
}
