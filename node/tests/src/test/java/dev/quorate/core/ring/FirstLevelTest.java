package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every release computes the same first ring from bootstrap files, and opens the rings that earlier ones have stored (rules.md D1 and U5). The checksum comes
 * from the classes of commit 2a308ad, and must never be renewed.
 */
class FirstLevelTest {
    private static final BucketCatalog BUCKETS =
            BucketCatalog.NONE.with(new Bucket("default", 1, 3, 2, 2, Bucket.BlindWrites.SIBLING));

    @Test
    void ownersAndVotersAreThoseOfTheFirstRelease() {
        CRC32C rings = new CRC32C();
        for (int seed = 1; seed <= 200; seed++) {
            AnyRing any = new AnyRing(seed, 1 + seed % 4);
            List<Member> members = any.members();
            RingState first = RingState.genesis(
                    members.stream()
                            .map(member -> new NodeEntry(member, "", "a:1", "a:2", "a:3", NodeStatus.NORMAL))
                            .toList(),
                    any.replicas(),
                    6);
            RingState next = first.edit()
                    .paused(true)
                    .stage(any.anyOf(members), new StagedChange.Weight(2))
                    .plan(Move.MoveKind.MOVE, 0, 0, first.table().owners(0).get(0), new NodeId(1000))
                    .build();
            rings.update(storedAt(1, first).toByteArray());
            rings.update(storedAt(1, next).toByteArray());
        }
        assertThat(rings.getValue()).isEqualTo(3744110542L);
    }

    @Test
    void theFirstRingIsWhatTheDecoderMakesOfThatOfTheFirstRelease() {
        RingState first = AnyRingState.evenly(5, 2, 3, 4);

        assertThat(first.level()).isEqualTo(Feature.OLDEST_LEVEL);
        assertThat(first.awaitsFirstUpgrade()).isTrue();
        assertThat(RingCodec.decodeStored(storedAt(1, first))).isEqualTo(first);
    }

    @Test
    void aNodeThatABootstrapFileOmitsHasNotLeft() {
        NodeId omitted = new NodeId(2);
        RingState first = RingState.genesis(
                AnyRingState.evenly(4, 2, 3, 4).nodes().values().stream()
                        .filter(entry -> !entry.id().equals(omitted))
                        .toList(),
                3,
                4);

        assertThat(first.statusOf(omitted)).isNull();
        assertThat(first.edit().paused(true).build().statusOf(omitted)).isEqualTo(NodeStatus.LEFT);
    }

    @ParameterizedTest
    @MethodSource("formerLevels")
    void aStoredRingIsRaisedAndKeepsAllElse(int level) {
        RingState ring = changed()
                .buckets(level < 3 ? BucketCatalog.NONE : BUCKETS)
                .users(level < 4 ? UserCatalog.OPEN : UserCatalog.NONE)
                .build();
        Bytes stored = storedAt(level, ring);

        assertThat(RingCodec.levelIn(stored)).isEqualTo(level);
        assertThat(RingCodec.decodeStored(stored)).isEqualTo(ring);
        assertThat(ring.awaitsFirstUpgrade()).isEqualTo(level < 3);
    }

    @ParameterizedTest
    @MethodSource("formerLevels")
    void theRingOfAPeerIsNotRaised(int level) {
        RingState ring = changed().build();
        Bytes sent = storedAt(level, ring);

        assertThatThrownBy(() -> RingCodec.decode(sent))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContaining("has level " + level);
        assertThat(RingUpdate.whole(sent)).isEqualTo(new RingUpdate.BelowOldestLevel(ring.version(), level));
    }

    @Test
    void changesToALowerLevelAreRefused() {
        RingState base = AnyRingState.evenly(5, 2, 3, 4);
        RingUpdate.RingDelta delta = RingCodec.between(base, changed().build());
        byte[] changes = delta.changes().toByteArray();
        changes[1] = Feature.OLDEST_LEVEL - 1;

        assertThatThrownBy(() -> RingCodec.apply(
                        base, new RingUpdate.RingDelta(delta.base(), delta.version(), Bytes.owning(changes))))
                .isInstanceOf(LevelTooLowException.class);
    }

    @Test
    @WithMistakes
    void aFirstRingThatKeptDatacentersApartWouldHaveOtherOwners() {
        assertThatThrownBy(() -> Planted.during(
                        "D1_THE_FIRST_RING_KEEPS_DATACENTERS_APART", this::ownersAndVotersAreThoseOfTheFirstRelease))
                .hasMessageContaining("3744110542");
    }

    @Test
    @WithMistakes
    void aRingThatGotNoUsersWouldLockEveryCallerOut() {
        assertThatThrownBy(() ->
                        Planted.during("U5_A_RAISED_RING_HAS_NO_USERS", () -> aStoredRingIsRaisedAndKeepsAllElse(3)))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    @WithMistakes
    void aDecoderThatRaisedEveryRingWouldTakeThoseOfPeers() {
        assertThatThrownBy(() -> Planted.during("U7_THE_RING_OF_A_PEER_IS_RAISED", () -> theRingOfAPeerIsNotRaised(10)))
                .hasMessageContaining("Expecting code to raise");
    }

    static IntStream formerLevels() {
        return IntStream.range(1, Feature.OLDEST_LEVEL);
    }

    private static RingEdit changed() {
        return AnyRingState.evenly(5, 2, 3, 4).edit().paused(true).stage(new NodeId(2), new StagedChange.Weight(2));
    }

    /** The bytes that a release stored at that level. The ring's generation and epoch must take one byte each. */
    static Bytes storedAt(int level, RingState ring) {
        byte[] bytes = RingCodec.encode(
                        level < 4 ? ring.amend().users(UserCatalog.NONE).build() : ring)
                .toByteArray();
        if (level > 1) {
            bytes[3] = (byte) level;
            return Bytes.owning(bytes);
        }
        return Bytes.owning(new byte[] {1, bytes[1], bytes[2]})
                .concat(Bytes.owning(Arrays.copyOfRange(bytes, 4, bytes.length)));
    }
}
