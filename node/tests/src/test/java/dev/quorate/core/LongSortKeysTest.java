package dev.quorate.core;

import static dev.quorate.core.QueryWorld.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.QueryWorld.Asked;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sort keys of more than 480 bytes are listed in the order of all their bytes (groups.md Q15). */
class LongSortKeysTest {
    private static final String HEAD = "k".repeat(480);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Q15_A_LISTING_ENDS_WITHIN_A_TIE",
                "Q15_A_TIE_STAYS_IN_THE_ORDER_OF_ITS_HASHES",
                "Q15_BOUNDS_APPLY_ONLY_TO_HEADS",
                "Q15_A_LISTING_COVERS_WHAT_IT_HAS_LEFT_OUT",
                "Q15_THE_KEYS_OF_A_TIE_SHARE_AN_ENTRY"
            })
    @WithMistakes
    void aMistakeInListingsIsCaught(String mistake) {
        assertCaught(mistake, this::pagesFollowWholeSortKeysInBothDirections);
    }

    @Test
    @WithMistakes
    void aChecksumWithoutTheTailIsCaught() {
        assertCaught("Q15_THE_CHECKSUM_OMITS_THE_TAIL", this::anEntryWhoseTailIsGarbledIsWrittenAgain);
    }

    @Test
    @WithMistakes
    void aLongSortKeyBelowItsLevelIsCaught() {
        assertCaught("Q15_LONG_SORT_KEYS_NEED_NO_LEVEL", this::aLongSortKeyIsRefusedUntilTheUpgrade);
    }

    private static void assertCaught(String mistake, Runnable story) {
        assertThatThrownBy(() -> Planted.with(mistake, () -> {
                    story.run();
                    return true;
                }))
                .isInstanceOf(AssertionError.class);
    }

    private static List<String> tied(int first, int endExclusive, int length) {
        return IntStream.range(first, endExclusive)
                .mapToObj(number -> GROUP + HEAD + (1000 + number))
                .map(key -> key + "x".repeat(length - key.length()))
                .toList();
    }

    private static List<String> reversed(List<String> keys) {
        List<String> reversed = new ArrayList<>(keys);
        Collections.reverse(reversed);
        return reversed;
    }

    @Test
    void pagesFollowWholeSortKeysInBothDirections() {
        QueryWorld world = new QueryWorld();
        List<String> tie = tied(0, 20, Key.MAX_LENGTH);
        List<String> all = new ArrayList<>(List.of(GROUP + "a", GROUP + HEAD));
        all.addAll(tie);
        all.addAll(List.of(GROUP + "l", GROUP + "m".repeat(600)));
        world.put(all, "v");

        assertThat(world.all(world.d, new Asked().limit(3))).isEqualTo(all);
        assertThat(world.all(world.d, new Asked().limit(3).reverse(true))).isEqualTo(reversed(all));
        assertThat(world.all(world.d, new Asked().prefix(GROUP + HEAD + "101").limit(3)))
                .isEqualTo(tie.subList(10, 20));
        assertThat(world.all(
                        world.d, new Asked().between(tie.get(4), tie.get(9)).reverse(true)))
                .isEqualTo(reversed(tie.subList(4, 9)));
    }

    @Test
    @Tag("full")
    void summariesPassAndCountTheKeysOfATie() {
        QueryWorld world = new QueryWorld();
        List<String> tie = tied(0, 600, 500);
        world.bury(tie.subList(2, 598));
        List<String> live = List.of(tie.get(0), tie.get(1), tie.get(598), tie.get(599));
        world.put(live, "v");

        assertThat(world.all(world.d, new Asked())).isEqualTo(live);
        assertThat(world.all(world.d, new Asked().reverse(true))).isEqualTo(reversed(live));
        assertThat(world.counted(world.d, new Asked())).isEqualTo(4);
        assertThat(world.count("query_spans_reused_total")).isPositive();

        world.put(List.of(tie.get(300)), "v");
        assertThat(world.counted(world.d, new Asked())).isEqualTo(5);
        assertThat(world.counted(world.d, new Asked().between(tie.get(1), tie.get(599))))
                .isEqualTo(3);
    }

    @Test
    void aLongSortKeyIsRefusedUntilTheUpgrade() {
        QueryWorld world = QueryWorld.withoutSummaries();
        String key = GROUP + HEAD + "k";
        world.put(List.of(GROUP + HEAD), "v");

        Failure refusal = world.failure(world.begin(world.d, new Asked().after(key)));
        assertThat(refusal.kind()).isEqualTo(Failure.Kind.KEY_TOO_LARGE);
        assertThat(refusal.toString()).contains("sort key", "481", "480", "kvctl cluster upgrade");
        assertThatThrownBy(() -> world.put(List.of(key), "v")).hasMessageContaining("KEY_TOO_LARGE");

        world.cluster.commit(edit -> edit.level(Feature.LONG_SORT_KEYS.level()));
        world.cluster.allAdoptTheRing();
        world.put(List.of(key), "v");
        assertThat(world.all(world.d, new Asked())).containsExactly(GROUP + HEAD, key);
    }

    @Test
    void anEntryWhoseTailIsGarbledIsWrittenAgain() {
        GroupWorld world = new GroupWorld();
        world.put(GROUP + HEAD + "1", GROUP + HEAD + "2");
        Bytes entry = world.entry(HEAD + "2");
        world.a.storage.changeOnDisk(Table.ORDER, entries -> {
            byte[] value = entries.get(entry).toByteArray();
            value[value.length - 1] ^= 1;
            entries.put(entry, Bytes.owning(value));
        });

        assertThat(world.listing(world.a, "")).isNull();
        world.pass(2);
        assertThat(world.listing(world.a, "")).containsExactly(HEAD + "1", HEAD + "2");
    }

    @Test
    void theScrubRestoresALostEntryOfATieAndNoOther() {
        GroupWorld world = new GroupWorld(Duration.ofSeconds(5));
        world.put(GROUP + HEAD + "1", GROUP + HEAD + "2");
        Map<Bytes, Bytes> before = new TreeMap<>(world.a.storage.content(Table.ORDER));
        world.a.storage.changeOnDisk(Table.ORDER, entries -> entries.remove(world.entry(HEAD + "2")));

        world.pass(12);

        assertThat(world.a.storage.content(Table.ORDER)).isEqualTo(before);
        assertThat(world.a.count("order_entries_restored_total")).isEqualTo(1);
    }
}
