package dev.quorate.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityTest {
    private final Instant now = Instant.now();
    private final Authority authority = Authority.create(now);

    @TempDir
    Path folder;

    @Test
    void certificatesNameTheRoleAndTheHostsOfTheirHolder() {
        Subject node = Subject.of(authority
                .issueNode(List.of("A.db.example.", "10.0.0.1", "::1", "*.db.svc"), now)
                .certificate());

        assertThat(node.role()).isEqualTo(Role.NODE);
        assertThat(List.of("a.db.example", "10.0.0.1", "0:0::1", "q-0.db.svc")).allMatch(node::isValidFor);
        assertThat(List.of("db.example", "10.0.0.2", "db.svc", "x.y.db.svc")).noneMatch(node::isValidFor);
        assertThat(node.isNamed("*.db.example")).isTrue();
        assertThat(node.isNamed("*.example")).isFalse();
        assertThat(Subject.of(authority.issueAdmin("root", now).certificate()))
                .isEqualTo(new Subject(Role.ADMIN, "root", List.of()));
        assertThat(Subject.of(client("x,OU=admin").certificate()))
                .isEqualTo(new Subject(Role.CLIENT, "x,OU=admin", List.of()));
    }

    @Test
    void aClientCannotPoseAsAServer() throws Exception {
        authority.trustManager().checkClientTrusted(chain(client("shop")), "EC");

        assertThatThrownBy(() -> authority.trustManager().checkServerTrusted(chain(client("shop")), "UNKNOWN"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void whileTheAuthorityChangesBothTheFormerAndTheNewOneAcceptANode() throws Exception {
        Authority next = Authority.create(now);
        Authority both = Authority.of("ca.pem", parse(next.before(authority).pem()));
        Credential node = both.issueNode(List.of("a"), now);

        assertThat(next.issued(node)).isTrue();
        assertThat(authority.issued(node)).isFalse();
        for (Authority trusting : List.of(authority, both, next)) {
            trusting.trustManager().checkServerTrusted(chain(node), "UNKNOWN");
        }
        assertThatThrownBy(() -> next.trustManager().checkClientTrusted(chain(client("shop")), "EC"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void thePublicPartHoldsNoKey() throws Exception {
        assertThat(authority.publicPem()).doesNotContain("KEY");
        assertThat(Authority.of("ca.crt", parse(authority.publicPem())).canIssue())
                .isFalse();
    }

    @Test
    void aClientsFileIsNoAuthority() {
        assertThatThrownBy(() -> Authority.of("shop.pem", parse(client("shop").pem())))
                .hasMessageContaining("shop.pem holds the key of CN=shop, OU=client, which is no CA");
    }

    @Test
    void datesAfter2049KeepTheirCentury() {
        Credential late = authority.issueAdmin("root", Instant.parse("2049-12-31T23:30:00Z"));

        assertThat(late.end()).isEqualTo("2050-01-01T00:30:00Z");
        assertThat(late.certificate().getNotBefore().toInstant()).isEqualTo("2049-12-31T22:30:00Z");
    }

    @Test
    @Tag("full")
    void opensslAcceptsWhatItIssues() throws Exception {
        Authority next = Authority.create(now);
        Files.writeString(folder.resolve("former.crt"), authority.publicPem());
        Files.writeString(folder.resolve("next.crt"), next.publicPem());
        Files.writeString(folder.resolve("shop.pem"), client("shop").pem());
        Files.writeString(
                folder.resolve("node.pem"),
                next.before(authority)
                        .issueNode(List.of("a.example", "10.0.0.1"), now)
                        .pem());

        Openssl.run(folder, "verify -x509_strict -CAfile former.crt -purpose sslclient shop.pem");
        Openssl.run(folder, "pkey -noout -in shop.pem");
        for (String trusted : List.of("former.crt", "next.crt")) {
            Openssl.run(
                    folder,
                    "verify -x509_strict -CAfile " + trusted + " -untrusted node.pem -purpose sslserver"
                            + " -verify_hostname a.example -verify_ip 10.0.0.1 node.pem");
        }
    }

    @Test
    @Tag("full")
    void issuesWithAnRsaAuthorityThatOpensslMade() throws Exception {
        Openssl.run(folder, "req -x509 -newkey rsa:2048 -nodes -subj /CN=theirs -keyout ca.key -out ca.crt");
        Authority theirs = Authority.of(
                "ca.pem",
                parse(Files.readString(folder.resolve("ca.key")) + Files.readString(folder.resolve("ca.crt"))));
        Files.writeString(
                folder.resolve("node.pem"), theirs.issueNode(List.of("a"), now).pem());

        Openssl.run(folder, "verify -CAfile ca.crt -purpose sslserver node.pem");
    }

    private Credential client(String user) {
        return authority.issueClient(user, now, Duration.ofDays(1));
    }

    private static X509Certificate[] chain(Credential credential) {
        return credential.chain().toArray(X509Certificate[]::new);
    }

    private static Pem parse(String text) throws PemException {
        return Pem.parse("file", text.getBytes(StandardCharsets.UTF_8));
    }
}
