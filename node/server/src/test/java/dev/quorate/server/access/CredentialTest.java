package dev.quorate.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.TokenHash;
import dev.quorate.core.ring.User;
import dev.quorate.core.ring.UserCatalog;
import dev.quorate.server.access.MethodRights.Need;
import dev.quorate.server.metrics.LoopMetrics;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CredentialTest {
    private final LoopMetrics metrics = new LoopMetrics();
    private final Access access = new Access(metrics);

    private static CurrentRing ring(UserCatalog users) {
        Member member = new Member(new NodeId(1), 1, "dc", "rack", "host");
        return new CurrentRing(RingState.of(SlotAllocator.initial(List.of(member), 1, 1))
                .edit()
                .users(users)
                .build());
    }

    @Test
    void askingALocalFounderForACertificateIsNoIncident() {
        access.requireCertificateToFound(Map.of("ca", "ca.pem"));

        assertThat(access.none().objectionTo("Found", Need.FOUNDING, true)).isNotNull();
        assertThat(metrics.value("access_unknown_total")).isZero();
    }

    @Test
    void beforeThereIsARingOnlyItsOwnMachineOrAnAdminFoundsOne() {
        assertThat(access.none().objectionTo("Found", Need.FOUNDING, true)).isNull();
        assertThat(access.adminCertificate().objectionTo("Found", Need.FOUNDING, false))
                .isNull();
        assertThat(access.none().objectionTo("Found", Need.FOUNDING, false)).isNotNull();
        assertThat(access.clientCertificate("shop").objectionTo("Found", Need.FOUNDING, false))
                .isNotNull();
        assertThat(access.none().objectionTo("GetConfig", Need.ADMIN, true)).isNotNull();
        assertThat(access.none().objectionTo("Check", Need.USER, false)).isNull();

        access.follow(ring(UserCatalog.NONE));
        assertThat(access.none().objectionTo("Check", Need.USER, true)).isNotNull();

        assertThat(access.none().objectionTo("Found", Need.FOUNDING, true)).isNotNull();
    }

    /** A founding file with {@code tls} opens the ports to other machines, and its ring has no users yet. */
    @Test
    void anonymousIsNoAdminOnOtherMachines() {
        CurrentRing ring = ring(UserCatalog.OPEN);
        access.follow(ring);
        Credential remote = new ConnectionCredentials(access, access.none(), false).of(null);

        assertThat(remote.user()).isNull();
        assertThat(new ConnectionCredentials(access, access.clientCertificate("nobody"), false)
                        .of(null)
                        .user())
                .isNull();
        assertThat(new ConnectionCredentials(access, access.none(), true)
                        .of(null)
                        .user())
                .isNotNull();

        User reader = User.of(User.ANONYMOUS);
        ring.adopt(ring.state().edit().users(UserCatalog.NONE.with(reader)).build());
        assertThat(remote.user()).isEqualTo(reader);
    }

    @Test
    void aConnectionKeepsOnlyAVerifiedTokenAndOnlyForCallsThatSendIt() {
        User root = User.admin("root").withTokens(List.of(new TokenHash(1, Access.sha256("qt_a"), 0)));
        access.follow(ring(UserCatalog.NONE.with(root)));
        ConnectionCredentials connection = new ConnectionCredentials(access, access.none(), true);
        Credential first = connection.of("Bearer qt_a");

        for (String header : new String[] {"Bearer qt_b", "Bearer ", "Bearer", "", "qt_a", "Basic qt_a", null}) {
            assertThat(connection.of(header).user()).as(header).isNull();
        }
        assertThat(connection.of("Bearer qt_a")).isSameAs(first);
        assertThat(connection.of("bearer  qt_a ").user()).isEqualTo(root);
    }
}
