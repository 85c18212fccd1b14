package dev.quorate.core.ring;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UserLawTest {
    private interface Law {
        void holds(Random random, User user, String bucket, Bytes key);
    }

    private static void forAny(Law law) {
        forEachSeed(2_000, seed -> {
            Random random = new Random(seed * 0x9e3779b97f4a7c15L);
            law.holds(random, AnyUser.of(random), AnyUser.bucket(random), AnyUser.key(random));
        });
    }

    @Test
    void aKeyIsAllowedExactlyIfOneRightNamesItsBucketAndItsBeginning() {
        forAny((random, user, bucket, key) -> {
            List<Right> matching = user.rights().stream()
                    .filter(right -> List.of(bucket, "*").contains(right.bucket()))
                    .filter(right -> key.hex().startsWith(right.prefix().hex()))
                    .toList();
            assertThat(user.mayRead(bucket, key)).isEqualTo(user.admin() || !matching.isEmpty());
            assertThat(user.mayWrite(bucket, key))
                    .isEqualTo(user.admin() || matching.stream().anyMatch(Right::write));
        });
    }

    @Test
    void writingIncludesReadingAndReadingIncludesSeeingTheBucket() {
        forAny((random, user, bucket, key) -> {
            assertThat(!user.mayWrite(bucket, key) || user.mayRead(bucket, key)).isTrue();
            assertThat(!user.mayRead(bucket, key) || user.maySee(bucket)).isTrue();
            assertThat(!user.maySee(bucket) || user.hasAnyRight()).isTrue();
        });
    }

    @Test
    void anAllowedScanShowsOnlyKeysThatCouldBeRead() {
        forAny((random, user, bucket, prefix) -> {
            String found = bucket.equals(Right.ALL_BUCKETS) ? AnyUser.bucket(random) : bucket;
            assertThat(!user.mayRead(bucket, prefix) || user.mayRead(found, prefix.concat(AnyUser.key(random))))
                    .isTrue();
        });
    }

    @Test
    void oneMoreRightTakesNothingAway() {
        forAny((random, user, bucket, key) -> {
            Right added = AnyUser.right(random);
            if (user.rights().stream().noneMatch(added::hasKeysOf)) {
                List<Right> rights = new ArrayList<>(user.rights());
                rights.add(added);
                User more = new User(user.name(), user.admin(), rights, List.of());
                assertThat(!user.mayRead(bucket, key) || more.mayRead(bucket, key))
                        .isTrue();
                assertThat(!user.mayWrite(bucket, key) || more.mayWrite(bucket, key))
                        .isTrue();
            }
        });
    }

    @Test
    void usersSurviveTheirEncoding() {
        forAny((random, user, bucket, key) -> {
            UserCatalog users = UserCatalog.OPEN.with(user).with(AnyUser.of(random));
            assertThat(UserCodec.decode(new ByteReader(UserCodec.encode(users.users()))))
                    .isEqualTo(users);
        });
    }

    @Test
    void aDeltaHoldsTheUsersOnlyIfTheyDiffer() {
        RingState open = AnyRingState.evenly(3, 3, 3, 2);
        RingState many = open.edit()
                .users(UserCatalog.OPEN.with(AnyUser.of(new Random(1))))
                .security(Security.TLS)
                .build();
        RingState none = many.edit().users(UserCatalog.NONE).build();

        assertThat(RingCodec.between(many, many.edit().paused(true).build()).changes())
                .isEqualTo(RingCodec.between(open, open.edit().paused(true).build())
                        .changes());
        assertThat(RingCodec.apply(many, RingCodec.between(many, none))).isEqualTo(none);
        assertThat(RingCodec.decode(RingCodec.encode(none)).users())
                .as("anonymous does not come back")
                .isEqualTo(UserCatalog.NONE);
    }
}
