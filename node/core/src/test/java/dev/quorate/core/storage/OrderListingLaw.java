package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.OrderTable.Listing;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Compares the listings of short and long sort keys with a sorted set, while keys come and go (groups.md Q15). */
final class OrderListingLaw {
    private static final int[] LENGTHS = {0, 1, 479, 480, 481, 481, 482, 483, 495, 496, 497, 900, 2046};
    private static final byte[] BYTES = {0, 1, 'k', (byte) 0xff};

    private final StorageContractTest.Host host;
    private final long seed;
    private final Random random;
    private final KeyHash group;
    private final NavigableSet<Bytes> model = new TreeSet<>();

    /** Each seed has its own group, next to those of the neighbouring seeds. */
    OrderListingLaw(StorageContractTest.Host host, long seed) {
        this.host = host;
        this.seed = seed;
        this.random = new Random(seed);
        this.group = new KeyHash(7, seed);
    }

    void holdsForAnyKeys() {
        for (int round = 0; round < 3; round++) {
            WriteBatch batch = new WriteBatch();
            for (Bytes erased : List.copyOf(model)) {
                if (random.nextInt(3) > 0) {
                    model.remove(erased);
                    batch.andDelete(Table.ORDER, OrderLayout.keyOf(group, erased));
                }
            }
            for (int added = 1 + random.nextInt(50); added > 0; added--) {
                add(batch, anySortKey());
            }
            commit(batch);
            compare(KeyRange.ALL, 1 + random.nextInt(4));
            for (int ranges = 0; ranges < 4; ranges++) {
                compare(new KeyRange(anyBound(), random.nextInt(4) == 0 ? null : anyBound()), 1 + random.nextInt(12));
            }
        }
    }

    void holdsForOneTieOf(int keys) {
        for (int first = 0; first < keys; first += 100) {
            WriteBatch batch = new WriteBatch();
            for (int number = first; number < first + 100; number++) {
                add(batch, Bytes.utf8("k".repeat(480) + number));
            }
            commit(batch);
        }
        compare(KeyRange.ALL, 192);
    }

    /** Many share their first 480 bytes, or nearly so. */
    private Bytes anySortKey() {
        byte[] bytes = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        Arrays.fill(bytes, anyByte());
        for (int at : new int[] {479, 480, 481, bytes.length - 1}) {
            if (at >= 0 && at < bytes.length && random.nextInt(at == 479 ? 6 : 1) == 0) {
                bytes[at] = anyByte();
            }
        }
        return Bytes.owning(bytes);
    }

    private byte anyByte() {
        return BYTES[random.nextInt(BYTES.length)];
    }

    private Bytes anyBound() {
        Bytes any = anySortKey();
        Bytes stored = model.ceiling(any);
        Bytes bound = stored != null && random.nextBoolean() ? stored : any;
        return random.nextInt(3) == 0 ? KeyRange.ALL.after(bound).from() : bound;
    }

    private void add(WriteBatch batch, Bytes sortKey) {
        Bytes key = OrderLayout.keyOf(group, sortKey);
        batch.andPut(Table.ORDER, key, OrderLayout.valueOf(key, sortKey));
        model.add(sortKey);
    }

    private void commit(WriteBatch batch) {
        host.await(host.<CompletionStage<Storage.Durable>>onLoop(
                () -> host.storage().commit(batch)));
    }

    private void compare(KeyRange range, int maxEntries) {
        for (boolean reverse : new boolean[] {false, true}) {
            List<Bytes> expected = (reverse ? model.descendingSet() : model)
                    .stream().filter(range::contains).toList();
            assertThat(listAll(range, reverse, maxEntries))
                    .as("seed %s, reverse %s", seed, reverse)
                    .isEqualTo(expected);
        }
    }

    private List<Bytes> listAll(KeyRange range, boolean reverse, int maxEntries) {
        List<Bytes> listed = new ArrayList<>();
        for (KeyRange rest = range; !rest.isEmpty(); ) {
            Listing listing = list(new OrderListing(group, rest, reverse, maxEntries));
            assertThat(listing.sortKeys()).hasSizeLessThanOrEqualTo(maxEntries);
            listed.addAll(listing.sortKeys());
            Bytes last = listing.resumeAfter();
            if (last == null) {
                break;
            }
            assertThat(rest.contains(last)).as("seed %s moves on", seed).isTrue();
            rest = reverse ? rest.before(last) : rest.after(last);
        }
        return listed;
    }

    private Listing list(OrderListing listing) {
        Listing whole = null;
        while (whole == null) {
            Storage.Page page =
                    host.await(host.<CompletionStage<Storage.Page>>onLoop(() -> listing.scanIn(host.storage())));
            assertThat(page.entries()).allMatch(OrderChecksum::isSound);
            whole = listing.take(page);
        }
        return whole;
    }
}
