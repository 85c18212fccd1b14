package dev.quorate.server;

import static dev.quorate.server.DocsTest.ROOT;
import static dev.quorate.server.DocsTest.files;
import static dev.quorate.server.DocsTest.found;
import static dev.quorate.server.DocsTest.links;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Installed releases name pages in their messages, manifests and SDKs. Those paths keep leading to the text, and only those releases use them. */
class MovedPagesTest {
    private static final Path DOCS = ROOT.resolve("docs");

    /** The page to which each pointer leads, by the path that a release up to 1.1.0 has printed or shipped. */
    private static final Map<String, String> POINTERS = Map.ofEntries(
            entry("bucket-types.md", "concepts/bucket-types.md"),
            entry("buckets.md", "develop/buckets.md"),
            entry("clients.md", "develop/plain-grpc.md"),
            entry("clocks.md", "concepts/clocks.md"),
            entry("conditions.md", "develop/conditional-writes.md"),
            entry("configuration.md", "reference/configuration.md"),
            entry("conflicts.md", "concepts/contexts-and-siblings.md"),
            entry("datacenters.md", "operate/datacenters.md"),
            entry("disk.md", "operate/disks.md"),
            entry("errors.md", "reference/errors.md"),
            entry("expiry.md", "develop/expiry.md"),
            entry("guarantees.md", "concepts/guarantees.md"),
            entry("kubernetes.md", "operate/kubernetes.md"),
            entry("leases.md", "develop/leases.md"),
            entry("load-balancers.md", "operate/load-balancers.md"),
            entry("monitoring.md", "operate/monitoring.md"),
            entry("operations.md", "operate/adding-and-removing-nodes.md"),
            entry("queries.md", "develop/queries.md"),
            entry("redis-gateway.md", "operate/redis-gateway.md"),
            entry("repair.md", "concepts/repair.md"),
            entry("replicas.md", "concepts/replicas-and-quorums.md"),
            entry("retries.md", "develop/retries.md"),
            entry("scans.md", "develop/scans.md"),
            entry("sdks.md", "develop/sdks.md"),
            entry("security.md", "operate/security.md"),
            entry("upgrade.md", "operate/upgrade.md"),
            entry("watch.md", "develop/change-feed.md"));

    @Test
    void eachReleasedPathLeadsToItsPage() throws IOException {
        for (Map.Entry<String, String> pointer : POINTERS.entrySet()) {
            assertThat(links(DOCS.resolve(pointer.getKey()))).startsWith(pointer.getValue());
            assertThat(DOCS.resolve(pointer.getValue())).content().startsWith("# ");
        }
    }

    @Test
    void theSectionsThatMessagesQuoteExist() {
        assertThat(DOCS.resolve("operate/disks.md"))
                .content()
                .contains("# Damaged files\n", "# Start a node from an older copy\n");
        assertThat(DOCS.resolve("operate/datacenters.md")).content().contains("# A bucket is not carried\n");
    }

    /** Programs read these, so a pointer could not replace them. */
    @Test
    void theDataFilesThatReleasesNameStay() {
        assertThat(DOCS.resolve("hash-vectors.csv")).isNotEmptyFile();
        assertThat(DOCS.resolve("figures-short.json")).isNotEmptyFile();
    }

    @Test
    void onlyPointersLieBesideTheIndex() throws IOException {
        try (Stream<Path> entries = Files.list(DOCS)) {
            assertThat(entries.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".md") && !name.equals("README.md")))
                    .containsExactlyInAnyOrderElementsOf(POINTERS.keySet());
        }
    }

    @Test
    void noPageLinksToAPointer() throws IOException {
        List<String> stale = new ArrayList<>();
        for (Path page : files(ROOT, ".md")) {
            for (String link : links(page)) {
                if (isPointer(page.resolveSibling(link.replaceFirst("#.*", "")))) {
                    stale.add(page + ": " + link);
                }
            }
        }
        assertThat(stale).isEmpty();
    }

    @Test
    void everyPageThatASourceNamesExistsAndIsNoPointer() throws IOException {
        List<String> stale = new ArrayList<>();
        for (Path source : files(ROOT, ".md", ".java", ".proto", ".py", ".go", ".ts", ".yaml", ".sh", ".service")) {
            // That class reads the pages of earlier releases.
            if (!source.endsWith("FormerSdks.java")) {
                // A pattern that begins with plain text is searched many times faster than one that begins with \b.
                for (String page : found("docs/(?<=\\bdocs/)([a-z/-]+\\.md)", source)) {
                    if (!Files.exists(DOCS.resolve(page)) || isPointer(DOCS.resolve(page))) {
                        stale.add(source + ": " + page);
                    }
                }
            }
        }
        assertThat(stale).isEmpty();
    }

    private static boolean isPointer(Path page) {
        return POINTERS.keySet().stream().map(DOCS::resolve).anyMatch(page.normalize()::equals);
    }
}
