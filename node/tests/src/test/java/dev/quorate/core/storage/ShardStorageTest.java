package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ManualStorage;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.core.storage.DueTable.Reminder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardStorageTest {
    private static final int SECONDS = 3;
    private static final int BITS = 8;
    private static final int PAGE = 7;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 15})
    void aShardFindsAllItsRemindersAndSkipsThePagesOfTheOthers(int loops) {
        ManualStorage shared = new ManualStorage();
        List<Reminder> all = fill(shared);
        for (int loop = 0; loop < loops; loop++) {
            ShardRange range = new ShardRange(loop, loops, BITS);
            DueTable due = new DueTable(new ShardStorage(shared, range, new ManualTime()), record -> DueTable.NEVER);
            List<Reminder> found = new ArrayList<>();
            Reminder position = null;
            int pages = 0;
            do {
                DueTable.DuePage page =
                        due.page(position, SECONDS, PAGE).toCompletableFuture().join();
                found.addAll(page.reminders());
                position = page.last();
                pages++;
            } while (position != null);

            assertThat(found)
                    .isEqualTo(all.stream()
                            .filter(each -> range.contains(each.hash()))
                            .toList());
            assertThat(pages).isLessThanOrEqualTo(found.size() / PAGE + SECONDS + 2);
        }
    }

    /** With the first and the last hash of each slot, in each second. */
    private static List<Reminder> fill(Storage storage) {
        List<Reminder> all = new ArrayList<>();
        for (int second = 0; second < SECONDS; second++) {
            for (int slot = 0; slot < 1 << BITS; slot++) {
                KeyHash first = KeyHash.firstOf(slot, BITS);
                all.add(new Reminder(second, first));
                all.add(new Reminder(second, new KeyHash(first.high() | -1L >>> BITS, -1)));
            }
        }
        WriteBatch batch = new WriteBatch();
        all.forEach(each -> batch.andPut(
                Table.DUE, HintTable.prefix(each.seconds()).concat(each.hash().toBytes()), Bytes.EMPTY));
        var unused = storage.commit(batch);
        return all;
    }
}
