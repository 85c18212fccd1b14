package dev.quorate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Role;
import dev.quorate.certificates.Subject;
import dev.quorate.core.ring.ClusterLink;
import java.util.List;
import org.junit.jupiter.api.Test;

class TlsContextsTest {
    private final ClusterLink link = new ClusterLink("west", "id", 2, List.of("a.west.test:7401", "192.0.2.9:7401"));

    private boolean accepts(Role role, String commonName, String... hosts) {
        return TlsContexts.isNodeOf(link, new Subject(role, commonName, List.of(hosts)));
    }

    @Test
    void aLinkAcceptsNodesByTheirRoleOrByItsAddresses() {
        assertThat(accepts(Role.NODE, "b", "b.elsewhere.test")).isTrue();
        assertThat(accepts(Role.CLIENT, "b", "b.west.test", "*.west.test")).isTrue();
        assertThat(accepts(Role.CLIENT, "c", "192.0.2.9")).isTrue();
    }

    @Test
    void aLinkAcceptsNoOtherServerOrClientOfThatAuthority() {
        assertThat(accepts(Role.CLIENT, "www", "www.west.test")).isFalse();
        assertThat(accepts(Role.CLIENT, "a.west.test")).isFalse();
        assertThat(accepts(Role.ADMIN, "root")).isFalse();
    }
}
