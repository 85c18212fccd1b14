package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScanTest {
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
    private static final ScanOptions SMALL_PAGES = ScanOptions.DEFAULT.withPageSize(6);

    private FakeCluster cluster;
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(2);
        cluster.buckets.put("carts", 2);
        client = cluster.client();
        bucket = client.bucket("carts", Codec.utf8());
        bucket.multiPut(KEYS.stream().collect(Collectors.toMap(key -> key, key -> "value of " + key)));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    private static List<String> keys(Scan<?> scan) {
        return scan.stream().map(ScanEntry::key).toList();
    }

    private List<ScanRequest> requests() {
        return cluster.nodes.stream().flatMap(node -> node.scans.stream()).toList();
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void givesEachKeyOnceWithWhatAGetGives(Transport transport) {
        try (QuorateClient other = cluster.builder().transport(transport).build()) {
            List<String> found = new ArrayList<>();
            for (ScanEntry<String> entry : other.bucket("carts", Codec.utf8()).scan(SMALL_PAGES)) {
                found.add(entry.key());
                assertThat(entry.versioned().value()).isEqualTo("value of " + entry.key());
                assertThat(entry.versioned().context())
                        .isEqualTo(bucket.get(entry.keyBytes()).context());
            }
            assertThat(found).containsExactlyInAnyOrderElementsOf(KEYS);
        }
    }

    @Test
    void theLastHashIsThatOfTheLastEntry() {
        Scan<String> scan = bucket.scan(SMALL_PAGES);
        assertThatThrownBy(scan::lastHash).isInstanceOf(IllegalStateException.class);

        for (ScanEntry<String> entry : scan) {
            assertThat(keys(bucket.scan(SMALL_PAGES.withHashRange(scan.lastHash(), scan.lastHash()))))
                    .containsExactly(entry.key());
        }
    }

    @Test
    void singlePagesShowHowFarTheyReachedEvenIfTheyAreEmpty() {
        ScanOptions sparse = ScanOptions.DEFAULT.withPrefix("k7").withPageSize(3);
        byte[] highest = new byte[16];
        Arrays.fill(highest, (byte) -1);
        List<String> found = new ArrayList<>();
        Optional<byte[]> from = Optional.of(new byte[16]);
        for (int pages = 1; from.isPresent(); pages++) {
            Scan<String> scan = bucket.scan(sparse.withHashRange(from.get(), highest));
            assertThatThrownBy(scan::nextHash).isInstanceOf(IllegalStateException.class);
            for (int left = scan.readPage(); left > 0; left--) {
                assertThat(scan.readPage()).isEqualTo(left);
                byte[] announced = scan.nextHash().orElseThrow();
                found.add(scan.iterator().next().key());
                assertThat(scan.lastHash()).isEqualTo(announced);
            }
            assertThat(requests()).hasSize(pages).hasSizeLessThanOrEqualTo(7);
            from = scan.nextHash();
        }

        assertThat(found).containsExactly("k7");
        assertThat(requests()).hasSize(7);
    }

    @Test
    void continuesAfterAKeyThatNeedNotExistAnyMore() {
        List<String> all = keys(bucket.scan());

        for (int i = 0; i < all.size(); i++) {
            if (i % 2 == 0) {
                bucket.delete(all.get(i));
            }
            assertThat(keys(bucket.scan(SMALL_PAGES.withAfterKey(all.get(i)))))
                    .isEqualTo(all.subList(i + 1, all.size()));
        }
    }

    @Test
    void theKeyToContinueAfterMustLieInTheHashRange() {
        List<String> lower = keys(bucket.scan(SMALL_PAGES.withPart(0, 2)));
        Scan<String> upper = bucket.scan(SMALL_PAGES.withPart(1, 2));
        String firstOfUpper = upper.iterator().next().key();

        assertThat(keys(bucket.scan(SMALL_PAGES.withPart(0, 2).withAfterKey(lower.get(0)))))
                .isEqualTo(lower.subList(1, lower.size()));
        assertThat(bucket.scan(SMALL_PAGES
                        .withHashRange(new byte[16], upper.lastHash())
                        .withAfterKey(firstOfUpper)))
                .isEmpty();
        for (ScanOptions outside : List.of(
                SMALL_PAGES.withPart(0, 2).withAfterKey(firstOfUpper),
                SMALL_PAGES.withPart(1, 2).withAfterKey(lower.get(0)))) {
            assertThatThrownBy(bucket.scan(outside)::readPage)
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            refused -> assertThat(refused.details()).containsEntry("field", "afterKey"));
        }
    }

    @Test
    void givesSinglePagesWithoutBlocking() {
        List<String> all = keys(bucket.scan());
        Scan<String> scan = bucket.scan(ScanOptions.DEFAULT.withAfterKey(all.get(2)));
        List<String> found = new ArrayList<>();

        while (!scan.isComplete()) {
            List<ScanEntry<String>> page = scan.nextPageAsync(4, null).join();
            assertThat(page).hasSizeLessThanOrEqualTo(4);
            page.forEach(entry -> found.add(entry.key()));
        }

        assertThat(found).isEqualTo(all.subList(3, all.size()));
        assertThat(scan.nextPageAsync(4, null).join()).isEmpty();
    }

    @Test
    void aPageTokenOfAnotherFormGivesNoHash() {
        for (String token : List.of("02" + "00".repeat(32), "01" + "00".repeat(33))) {
            assertThatThrownBy(() -> ScanToken.firstHashOf(ByteString.fromHex(token)))
                    .hasMessageContaining("upgrade the client");
        }
    }

    @Test
    void readsAPageOnlyWhenItIsNeeded() {
        Iterator<ScanEntry<String>> entries = bucket.scan(SMALL_PAGES).iterator();
        assertThat(requests()).isEmpty();
        IntStream.range(0, 6).forEach(i -> entries.next());
        assertThat(requests()).hasSize(1);
        entries.next();
        assertThat(requests()).hasSize(2);
    }

    @Test
    void skipsEmptyPagesAndSendsItsOptions() {
        Scan<String> scan = bucket.scan(ScanOptions.DEFAULT
                .withPrefix("k7")
                .withKeysOnly(true)
                .withLatestOnly(true)
                .withPageSize(2)
                .withConsistency(Consistency.ALL)
                .withR(1));

        assertThat(scan.stream().toList()).singleElement().satisfies(entry -> {
            assertThat(entry.key()).isEqualTo("k7");
            assertThatThrownBy(entry::versioned).hasMessageContaining("keysOnly");
        });
        assertThat(requests()).hasSize(11).allSatisfy(request -> {
            assertThat(request.getLatestOnly()).isTrue();
            assertThat(request.getOptions().getR()).isEqualTo(1);
            assertThat(request.getOptions().getConsistency().name()).isEqualTo("CONSISTENCY_ALL");
        });
    }

    @Test
    void resumesAfterEveryKeyWithoutRepeatingOrMissingOne() {
        List<String> all = keys(bucket.scan());
        Scan<String> scan = bucket.scan(SMALL_PAGES);
        Iterator<ScanEntry<String>> entries = scan.iterator();
        for (int given = 0; given <= all.size(); given++) {
            boolean more = entries.hasNext();
            ScanToken token = ScanToken.parse(scan.token().toString());
            assertThat(token).isEqualTo(scan.token());
            assertThat(token.isEnd()).isEqualTo(!more);
            assertThat(keys(bucket.scan(ScanOptions.DEFAULT.withPageSize(4).withResumeAfter(token))))
                    .isEqualTo(all.subList(given, all.size()));
            if (more) {
                entries.next();
            }
        }
    }

    @Test
    void resumesAfterAKeyThatHasBeenDeleted() {
        List<String> deleted = new ArrayList<>();
        ScanToken token = ScanToken.START;
        while (!token.isEnd()) {
            Scan<String> scan = bucket.scan(SMALL_PAGES.withResumeAfter(token));
            scan.stream().limit(1).forEach(entry -> {
                deleted.add(entry.key());
                bucket.delete(entry.key(), entry.versioned());
            });
            token = scan.token();
        }
        assertThat(deleted).containsExactlyInAnyOrderElementsOf(KEYS);
        assertThat(keys(bucket.scan())).isEmpty();
    }

    @Test
    void refusesTheTokenOfABucketThatHasBeenDropped() {
        Scan<String> scan = bucket.scan();
        scan.iterator().next();
        cluster.buckets.put("carts", 3);
        cluster.epoch++;

        assertThatThrownBy(() -> keys(bucket.scan(ScanOptions.DEFAULT.withResumeAfter(scan.token()))))
                .isInstanceOf(QuorateException.class)
                .hasMessageContaining("for the bucket with id 2, and 'carts' has id 3");
    }

    @Test
    void partsTogetherGiveEachKeyOnce() {
        List<String> found = new ArrayList<>();
        for (int part = 0; part < 3; part++) {
            List<String> some = keys(bucket.scan(ScanOptions.DEFAULT.withPart(part, 3)));
            assertThat(some).isNotEmpty();
            found.addAll(some);
        }
        assertThat(found).isEqualTo(keys(bucket.scan()));
    }

    @Test
    void asksAnotherNodeForAPageThatOneRefusesOrDoesNotAnswer() {
        AtomicInteger pages = new AtomicInteger();
        cluster.nodes.forEach(node -> node.reaction = request -> switch (pages.incrementAndGet()) {
            case 2 -> FakeNode.refuse(Code.UNAVAILABLE, "QUORUM_NOT_MET");
            case 4 -> new Reaction.Silence();
            default -> new Reaction.Serve();
        });
        RequestListener listener = new RequestListener() {};
        try (QuorateClient impatient = cluster.client(
                cluster.builder().attemptTimeout(Duration.ofMillis(50)).listener(listener))) {
            CompletableFuture<List<String>> found =
                    inBackground(() -> keys(impatient.bucket("carts").scan(SMALL_PAGES)));
            await().until(() -> pages.get() == 4);
            // A page has twice the attempt timeout.
            cluster.time.assertHappensAfter(
                    Duration.ofMillis(100), () -> impatient.counters().retries() == 2);

            assertThat(found.join()).containsExactlyInAnyOrderElementsOf(KEYS);
        }
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.scans).isNotEmpty());
    }

    @Test
    void keepsItsPositionWhenAPageFails() {
        AtomicInteger pages = new AtomicInteger();
        cluster.nodes.forEach(node -> node.reaction = request ->
                pages.incrementAndGet() == 2 ? FakeNode.refuse(Code.INTERNAL, "INTERNAL") : new Reaction.Serve());
        Scan<String> scan = bucket.scan(SMALL_PAGES);
        List<String> found = new ArrayList<>();

        assertThatThrownBy(() -> scan.forEach(entry -> found.add(entry.key())))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.INTERNAL));
        scan.forEach(entry -> found.add(entry.key()));

        assertThat(found).containsExactlyInAnyOrderElementsOf(KEYS);
    }

    @Test
    void wrongOptionsAreRefusedByName() {
        byte[] high = new byte[16];
        high[0] = (byte) 0x80;
        assertThatThrownBy(() -> SMALL_PAGES.withPageSize(1001)).hasMessage("pageSize is 1001, not 1 to 1000");
        assertThatThrownBy(() -> SMALL_PAGES.withPart(3, 3)).hasMessage("index is 3, not 0 to 2");
        assertThatThrownBy(() -> SMALL_PAGES.withHashRange(new byte[8], high)).hasMessageContaining("8 bytes, not 16");
        assertThatThrownBy(() -> SMALL_PAGES.withHashRange(high, new byte[16])).hasMessageContaining("is above");
        assertThatThrownBy(() -> SMALL_PAGES.withConsistency(Consistency.LOCAL_QUORUM))
                .hasMessageContaining("LOCAL_QUORUM");
        for (String text : List.of("", "no token", "aw", "AAAA")) {
            assertThatThrownBy(() -> ScanToken.parse(text)).hasMessageStartingWith("text is not a scan token");
        }
    }

    @Test
    void anyBytesAreATokenOrAreRefused() {
        Random random = new Random(1);
        for (int input = 0; input < 5_000; input++) {
            byte[] bytes = new byte[1 + random.nextInt(40)];
            random.nextBytes(bytes);
            bytes[0] = random.nextInt(4) == 0 ? bytes[0] : (byte) "pke".charAt(random.nextInt(3));
            String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            try {
                assertThat(ScanToken.parse(text)).hasToString(text);
            } catch (IllegalArgumentException refused) {
                assertThat(refused).as(text).hasMessageStartingWith("text is not a scan token");
            }
        }
    }
}
