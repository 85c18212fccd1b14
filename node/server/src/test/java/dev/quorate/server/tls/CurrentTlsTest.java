package dev.quorate.server.tls;

import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.Pem;
import dev.quorate.certificates.PemException;
import dev.quorate.certificates.Subject;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.server.config.ConfigException;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.config.ConfigText;
import dev.quorate.server.config.Machine;
import dev.quorate.server.config.NodeSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of {@code tls}: what stops a start, and what happens when they or the time change. */
class CurrentTlsTest {
    private static final String OWN = "{ca: ca.pem}";
    private static final String GIVEN = "{ca: ca.crt, certificate: tls.crt, key: tls.key, nodes: ['*.db.test']}";

    private Instant now = Instant.now();
    private final Authority authority = Authority.create(now.minus(Duration.ofDays(100)));
    private final CertificateClock clock = new CertificateClock(() -> now, Duration.ZERO, Duration.ZERO, true);

    @TempDir
    Path folder;

    @BeforeEach
    void writeFiles() throws Exception {
        write(folder.resolve("ca.pem"), authority.pem());
        write(folder.resolve("ca.crt"), authority.publicPem());
        give(node());
    }

    @Test
    void aNodeIssuesItsCertificateForAllItsNamesAndRenewsItAfterTwentyDays() throws Exception {
        CurrentTls tls = open("{ca: ca.pem, names: [db.example]}");
        Credential first = presented(tls);
        assertThat(List.of("127.0.0.2", "db.example", "localhost"))
                .allMatch(Subject.of(first.certificate())::isValidFor);

        pass(tls, Duration.ofDays(19));
        assertThat(presented(tls)).isEqualTo(first);
        write(folder.resolve("ca.pem"), "damaged");
        pass(tls, Duration.ofDays(2));

        assertThat(presented(tls).end()).isAfter(now.plus(Duration.ofDays(29)));
        assertThat(tls.warnings()).singleElement().asString().contains("ca.pem is no PEM file");
    }

    @Test
    void aNameThatDnsGivesOnlyAfterTheStartEntersTheCertificateOnce() throws Exception {
        CurrentTls tls =
                new CurrentTls(settingsOf("advertise: 192.0.2.7\njoin: {seeds: [192.0.2.1]}\ntls: " + OWN), clock);
        Credential first = presented(tls);
        tls.look();
        assertThat(presented(tls)).isEqualTo(first);

        var answer = new Machine.Resolution("192.0.2.7", "late.site.test");
        tls.learn(new Machine("late", Optional.of(answer), Machine.NameSource.RESOLVER, "192.0.2.7"));
        tls.look();
        Credential second = presented(tls);
        tls.look();

        assertThat(List.of("192.0.2.7", "late.site.test")).allMatch(Subject.of(second.certificate())::isValidFor);
        assertThat(presented(tls)).isEqualTo(second);
    }

    @Test
    void aCertificateForAnotherHostIsAFinalErrorOnlyIfTheConfigurationNamesTheHost() throws Exception {
        String seeded = "join: {seeds: [192.0.2.200]}\ntls: " + GIVEN;
        NodeSettings named = settingsOf("advertise: 192.0.2.7\n" + seeded);
        NodeSettings found = settingsOf(
                "cluster: {id: 00000000-0000-0000-0000-000000000001}\nnode: n1\nhashSeed: '" + "00".repeat(16)
                        + "'\nclusterKey: '" + "01".repeat(16) + "'\nlisten: {client: '0.0.0.0:7400'}\ntls: " + GIVEN);

        assertThatThrownBy(() -> TransportSecurity.check(named)).isInstanceOf(PemException.class);
        assertThatThrownBy(() -> TransportSecurity.check(found))
                .hasMessageContaining("is not valid for")
                .isNotInstanceOf(PemException.class);
    }

    /** Either the machine's clock has jumped, or the cluster's time has stood still during a suspend. */
    @ParameterizedTest
    @ValueSource(ints = {365, -365})
    void whileTheClockIsSetAsideCertificatesCountThatAreValidAtEitherTime(int daysAhead) throws Exception {
        CurrentTls tls = open(OWN);
        Instant ofCluster = now;
        tls.time().clusterHas(ofCluster);
        pass(tls, Duration.ofDays(daysAhead));

        for (Instant either : List.of(ofCluster, now)) {
            assertThat(authority.vouchesFor(presented(tls).chain(), either)).isTrue();
            assertThat(kindAtPeerPort(tls, either)).isEqualTo(Caller.Kind.NODE);
        }
        assertThat(kindAtPeerPort(tls, ofCluster.minus(Duration.ofDays(31)))).isEqualTo(Caller.Kind.NONE);
        assertThat(tls.warnings()).isEmpty();

        pass(tls, Duration.ofDays(-daysAhead));
        assertThat(presented(tls).end()).isBefore(ofCluster.plus(Duration.ofDays(31)));
    }

    @ParameterizedTest
    @ValueSource(ints = {365, -365})
    void theConnectionsOfClientsEndByTheClustersTime(int daysAhead) throws Exception {
        CertificateTime time = open(OWN).time();
        Instant ofCluster = now;
        time.clusterHas(ofCluster);
        now = now.plus(Duration.ofDays(daysAhead));

        assertThat(List.of(time.earliestFor(Port.CLIENT), time.earliestFor(Port.ADMIN)))
                .allSatisfy(each -> assertThat(each).isBetween(ofCluster, ofCluster.plus(Duration.ofDays(1))));
        assertThat(time.earliestFor(Port.PEER)).isBefore((daysAhead < 0 ? now : ofCluster).plus(Duration.ofDays(1)));
    }

    @Test
    void aRenewedFileIsJudgedByTheClustersTime() throws Exception {
        CurrentTls tls = open(GIVEN);
        Instant ofCluster = now.plus(Duration.ofDays(20));
        tls.time().clusterHas(ofCluster);
        Credential next =
                authority.issueNode(Subject.of(presented(tls).certificate()).hosts(), ofCluster);

        give(next);
        tls.look();

        assertThat(presented(tls).chain()).isEqualTo(next.chain());
    }

    private Caller.Kind kindAtPeerPort(CurrentTls tls, Instant issued) {
        return tls.contexts()
                .callerOf(authority.issueNode(List.of("127.0.0.3"), issued).chain(), Port.PEER, now)
                .kind();
    }

    @Test
    void filesThatDoNotMatchLeaveTheFormerOnesInUseUntilTheyDo() throws Exception {
        CurrentTls tls = open(GIVEN);
        Credential first = presented(tls);
        Credential next = node();

        write(folder.resolve("tls.crt"), Pem.text(next.chain()));
        tls.look();
        assertThat(presented(tls)).isEqualTo(first);
        assertThat(tls.warnings()).singleElement().asString().contains("tls.key does not belong to");

        give(next);
        tls.look();
        assertThat(presented(tls).chain()).isEqualTo(next.chain());
        assertThat(tls.warnings()).isEmpty();
    }

    @Test
    void filesThatTlsRefusesAreTriedAgainUntilTheyAreInUse() throws Exception {
        CertificateFiles files = new CertificateFiles(settings(GIVEN));
        files.load(now);
        give(node());
        assertThatThrownBy(() -> files.reloadIfChanged(now, refused -> {
                    throw new IllegalStateException("TLS cannot be set up");
                }))
                .hasMessage("TLS cannot be set up");

        List<NodeCertificate> used = new ArrayList<>();
        files.reloadIfChanged(now, used::add);
        files.reloadIfChanged(now, used::add);

        assertThat(used).hasSize(1);
    }

    @Test
    void seesAChangeBehindASymbolicLinkAsKubernetesMakesIt() throws Exception {
        Authority next = Authority.create(now).before(authority);
        write(folder.resolve("v1/ca.pem"), authority.pem());
        write(folder.resolve("v2/ca.pem"), next.pem());
        Path data = Files.createSymbolicLink(folder.resolve("..data"), Path.of("v1"));
        Files.createSymbolicLink(folder.resolve("mounted.pem"), Path.of("..data/ca.pem"));
        CurrentTls tls = open("{ca: mounted.pem}");

        Files.delete(data);
        Files.createSymbolicLink(data, Path.of("v2"));
        tls.look();

        assertThat(next.issued(presented(tls))).isTrue();
    }

    @Test
    void warnsBeforeTheEndOfWhatTheOperatorMustReplace() throws Exception {
        CurrentTls own = open(OWN);
        CurrentTls given = open(GIVEN);

        pass(given, Duration.ofDays(20));
        assertThat(given.warnings()).as("a third of its life is left").isEmpty();
        pass(given, Duration.ofDays(5));
        assertThat(given.warnings()).singleElement().asString().contains("tls.certificate expires at");
        assertThat(Duration.ofSeconds(given.secondsLeft() + 1).toDays()).isEqualTo(5);
        assertThat(own.warnings()).isEmpty();

        now = authority.issuer().getNotAfter().toInstant().minus(Duration.ofDays(20));
        assertThat(own.warnings()).singleElement().asString().contains("kvctl cert ca --add-to");
        assertThat(given.secondsLeft()).isZero();
    }

    @Test
    void aCertificateThatCannotWorkStopsTheStartWithItsCause() throws Exception {
        give(authority.issueNode(List.of("a.db.test", "127.0.0.2"), now.minus(Duration.ofDays(31))));
        assertRefused(GIVEN, "expired at");
        give(authority.issueNode(List.of("a.db.test", "10.0.0.9"), now));
        assertRefused(GIVEN, "is not valid for 127.0.0.2, where clients reach this node; it names a.db.test, 10.0.0.9");
        give(authority.issueNode(List.of("a.web.test", "127.0.0.2"), now));
        assertRefused(GIVEN, "tls.nodes allows only *.db.test");
        give(Authority.create(now).issueNode(List.of("a.db.test", "127.0.0.2"), now));
        assertRefused(GIVEN, "it is from another CA");
        write(folder.resolve("tls.key"), node().pem());
        assertRefused(GIVEN, "does not belong to");
        assertRefused("{ca: ca.crt}", "ca.crt holds no private key");
        assertRefused("{ca: none.pem}", "none.pem does not exist");
    }

    @Test
    void aKeyThatOthersCanReadStopsTheStart() throws Exception {
        for (String file : List.of("ca.crt", "tls.crt")) {
            Files.setPosixFilePermissions(folder.resolve(file), PosixFilePermissions.fromString("rw-r--r--"));
        }
        open(GIVEN);
        for (String file : List.of("ca.pem", "tls.key")) {
            Files.setPosixFilePermissions(folder.resolve(file), PosixFilePermissions.fromString("rw-r--r--"));
        }

        assertRefused(OWN, "run chmod 600 " + folder.resolve("ca.pem"));
        assertRefused(GIVEN, "run chmod 600 " + folder.resolve("tls.key"));
    }

    @Test
    void theUnitOfACertificateCountsOnlyWithTheClustersOwnAuthority() throws Exception {
        Subject admin = Subject.of(authority.issueAdmin("root", now).certificate());
        Subject webServer =
                Subject.of(authority.issueNode(List.of("www.test"), now).certificate());

        assertThat(open(OWN).contexts().own.kindOf(admin)).isEqualTo(Caller.Kind.ADMIN);
        NodeCertificate given = open(GIVEN).contexts().own;
        assertThat(given.kindOf(admin)).isEqualTo(Caller.Kind.CLIENT);
        assertThat(given.kindOf(webServer)).isEqualTo(Caller.Kind.CLIENT);
        assertThat(given.kindOf(Subject.of(node().certificate()))).isEqualTo(Caller.Kind.NODE);
    }

    @Test
    void aClientThatIsNamedLikeANodeIsNone() throws Exception {
        Credential client = authority.issueClient("a.db.test", now, Duration.ofDays(1));

        assertThat(open(GIVEN).contexts().own.kindOf(Subject.of(client.certificate())))
                .isEqualTo(Caller.Kind.CLIENT);
    }

    @Test
    void theSettingsAreCheckedAndShown() throws Exception {
        for (String tls : List.of(GIVEN, "{ca: ca.pem, names: [db.example, '::1']}")) {
            Path shown = write(folder.resolve("shown.yaml"), ConfigText.effective(settings(tls)));
            assertThat(ConfigFile.read(shown, Map.of(), warning -> {}).tls())
                    .isEqualTo(settings(tls).tls());
        }
        Map.of(
                        "{}", "tls.ca is missing",
                        "{ca: ca.crt, certificate: tls.crt, key: tls.key}", "belong together",
                        "{ca: ca.pem, names: ['db:7400']}", "it has no port")
                .forEach((tls, problem) -> assertThatThrownBy(() -> settings(tls))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(problem));
    }

    @Test
    void anUnrelatedAuthorityIsRefusedEvenBesideACommonAppendedOne() throws Exception {
        String company = Authority.create(now).publicPem();
        write(folder.resolve("ca.pem"), authority.pem() + company);
        List<CurrentTls> both = List.of(open(OWN), open(GIVEN));
        Authority other = Authority.create(now);

        write(folder.resolve("ca.pem"), other.pem() + company);
        write(folder.resolve("ca.crt"), other.publicPem());
        give(other.issueNode(List.of("a.db.test", "127.0.0.2"), now));

        for (CurrentTls tls : both) {
            tls.look();
            assertThat(authority.issued(presented(tls))).isTrue();
            assertThat(tls.warnings()).singleElement().asString().contains("unrelated CA");
        }
        assertThat(other.issued(presented(open(OWN)))).as("after a restart").isTrue();
    }

    @Test
    @Tag("full")
    void eachStepOfAChangeOfTheAuthorityIsAdoptedAndCanBeUndone() throws Exception {
        List<CurrentTls> both = List.of(open(OWN), open(GIVEN));
        Authority next = Authority.create(now);

        for (Authority step : List.of(next.before(authority), authority, next.before(authority), next)) {
            write(folder.resolve("ca.pem"), step.pem());
            write(folder.resolve("ca.crt"), step.publicPem());
            give(step.withoutOthers().issueNode(List.of("a.db.test", "127.0.0.2"), now));
            for (CurrentTls tls : both) {
                tls.look();
                assertThat(tls.warnings()).isEmpty();
                assertThat(step.issued(presented(tls))).isTrue();
            }
        }
    }

    @Test
    void theEndOfARootCountsAlsoAboveATrustedIntermediate() throws Exception {
        Authority root = TestCertificates.endingAt(now.plus(Duration.ofDays(2)));
        Credential below = authority.before(root).issueNode(List.of("a.db.test", "127.0.0.2"), now);
        give(below);
        write(folder.resolve("ca.crt"), Pem.text(below.chain().subList(1, 2)) + root.publicPem());

        assertThat(Duration.ofSeconds(open(GIVEN).secondsLeft() + 1).toDays()).isEqualTo(2);
        assertThat(TransportSecurity.check(settings(GIVEN)))
                .singleElement()
                .asString()
                .contains("CA in tls.ca expires at");
        now = now.plus(Duration.ofDays(3));
        assertRefused(GIVEN, "ca.crt expired at");
    }

    @Test
    void theCheckNamesAuthoritiesThatAdmitLessWithoutAnAlert() throws Exception {
        write(
                folder.resolve("ca.pem"),
                authority.pem()
                        + TestCertificates.endingAt(now.minusSeconds(60)).pem()
                        + Authority.create(now).publicPem());

        assertThat(String.join("; ", TransportSecurity.check(settings(OWN))))
                .contains("admits nobody", "has no key there");
        assertThat(open(OWN).warnings()).isEmpty();
    }

    @Test
    void aLinkAdmitsNoNodeOfAnExpiredAuthority() throws Exception {
        Authority west = Authority.create(now);
        Authority former = TestCertificates.endingAt(now.minusSeconds(60));

        assertThat(atLink(west.before(former).publicPem(), west)).isEqualTo(Caller.Kind.LINKED);
        assertThat(atLink(west.before(former).publicPem(), former)).isEqualTo(Caller.Kind.NONE);
    }

    @Test
    @Tag("full")
    void aLinkTakesTheRoleOfANodeFromACompanyOnlyIfTheClusterHasNoAuthorityOfItsOwn() throws Exception {
        Authority company = TestCertificates.ofCompany(folder);

        assertThat(atLink(company.publicPem(), company)).isEqualTo(Caller.Kind.LINKED);
        assertThat(atLink(Authority.create(now).publicPem() + company.publicPem(), company))
                .isEqualTo(Caller.Kind.NONE);
    }

    private Caller.Kind atLink(String trusted, Authority issuer) throws Exception {
        CurrentTls tls = open(OWN);
        tls.trust(List.of(new ClusterLink(
                "west", "id", 2, List.of("a.west.test:7401"), Bytes.owning(trusted.getBytes(StandardCharsets.UTF_8)))));
        return tls.contexts()
                .callerOf(issuer.issueNode(List.of("b"), now).chain(), Port.PEER, now)
                .kind();
    }

    private Credential node() {
        return authority.issueNode(List.of("a.db.test", "127.0.0.2"), now);
    }

    private void give(Credential credential) throws Exception {
        write(folder.resolve("tls.crt"), Pem.text(credential.chain()));
        write(folder.resolve("tls.key"), credential.pem());
    }

    private void pass(CurrentTls tls, Duration time) {
        now = now.plus(time);
        tls.look();
    }

    private static Credential presented(CurrentTls tls) {
        return tls.contexts().own.credential();
    }

    private void assertRefused(String tls, String cause) {
        assertThatThrownBy(() -> open(tls)).hasMessageContaining(cause);
    }

    private CurrentTls open(String tls) throws Exception {
        return new CurrentTls(settings(tls), clock);
    }

    private NodeSettings settings(String tls) throws Exception {
        return settingsOf("join: {seeds: ['127.0.0.1:7401']}\nlisten: {client: '127.0.0.2:7400'}\ntls: " + tls + "\n");
    }

    private NodeSettings settingsOf(String yaml) throws Exception {
        return ConfigFile.read(write(folder.resolve("kvnode.yaml"), yaml), Map.of(), warning -> {});
    }
}
