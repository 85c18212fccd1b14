package dev.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.peer.v1.JoinResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** {@code DevFoldersIT} tests that nodes accept the changed files. */
class OwnerFileTest {
    private static final String IDENTITY = """
            quorate-identity 1
            cluster 11111111-2222-4333-8444-555555555555
            node n1
            uuid 5a8a1f3e-5f0e-4b52-8a32-0d6f3c1d7a10
            startNo 3
            boot 3a1b2c3d4
            crc32c %s



            """;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void onlyTheClusterChanges() {
        String other = "99999999-2222-4333-8444-555555555555";
        byte[] named = OwnerFile.IDENTITY.naming(other, bytes(IDENTITY.formatted("24299c24")));
        assertThat(new String(named, StandardCharsets.UTF_8))
                .isEqualTo(IDENTITY.formatted("1dbfec46").replace("11111111-2222-4333-8444-555555555555", other));
    }

    @Test
    void onlyTheClusterIdOfANodeThatJoinedChanges() {
        JoinResponse told = JoinResponse.newBuilder()
                .setClusterId("old")
                .setClusterName("shop")
                .setNode(4)
                .build();
        byte[] named = OwnerFile.JOINED.naming("new", joined(told));
        assertThat(named).isEqualTo(joined(told.toBuilder().setClusterId("new").build()));
    }

    private static byte[] joined(JoinResponse told) {
        CRC32C crc = new CRC32C();
        crc.update(told.toByteArray());
        byte[] head = bytes("quorate-joined 1 %08x\n".formatted(crc.getValue()));
        return ByteBuffer.allocate(head.length + told.getSerializedSize())
                .put(head)
                .put(told.toByteArray())
                .array();
    }

    @Test
    void damagedFilesAreNotChanged() {
        for (String text :
                new String[] {"", "nonsense", IDENTITY.formatted("00000000"), "quorate-joined 1 00000000\nx"}) {
            for (OwnerFile file : OwnerFile.values()) {
                assertThat(file.naming("id", bytes(text))).as(text).isEqualTo(bytes(text));
            }
        }
    }
}
