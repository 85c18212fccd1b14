package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.files.DurableFiles;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/**
 * A cluster of one node in this JVM that takes no call without TLS and a token.
 *
 * @param token of a user who may write to the bucket {@code default}
 */
public record SecureNode(Cluster cluster, Path ca, String token) implements AutoCloseable {
    public static SecureNode start(Path folder) throws IOException {
        Authority authority = Authority.create(Instant.now());
        Path key = Files.createDirectories(folder).resolve("ca.pem");
        DurableFiles.replace(key, authority.pem());
        Cluster cluster = Cluster.start(
                folder, ClusterPlan.plaintext(1, 72).inThisJvm().withSettings("tls: {ca: '" + key + "'}\n"));
        String token = administer("user add shop --write default", cluster, folder)
                .out()
                .strip();
        administer("user rm anonymous", cluster, folder);
        return new SecureNode(cluster, Files.writeString(folder.resolve("ca.crt"), authority.publicPem()), token);
    }

    /** What this command of {@code kvctl} prints, run by an admin. */
    public String administer(String command) {
        return administer(command, cluster, ca.getParent()).out().strip();
    }

    private static Ended administer(String command, Cluster cluster, Path folder) {
        String[] words = (command + " --timeout 30s --ca ca.pem -e " + cluster.seeds()).split(" ", -1);
        Ended ended = InProcessKvctl.run(folder, Map.of("XDG_CACHE_HOME", folder.toString()), words);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
