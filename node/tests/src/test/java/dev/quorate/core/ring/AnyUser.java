package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/** Random users, from so few buckets and bytes that rights and keys often meet. */
final class AnyUser {
    static final List<String> BUCKETS = List.of("a", "ab", "b", Right.ALL_BUCKETS);

    private AnyUser() {}

    static User of(Random random) {
        TreeSet<Right> rights = new TreeSet<>(Right.BY_KEYS);
        for (int left = random.nextInt(4); left > 0; left--) {
            rights.add(right(random));
        }
        List<TokenHash> tokens = new ArrayList<>();
        for (int number = random.nextInt(User.MAX_TOKENS + 1); number > 0; number--) {
            byte[] hash = new byte[TokenHash.BYTES];
            random.nextBytes(hash);
            tokens.add(new TokenHash(2 * number, Bytes.owning(hash), random.nextInt(Integer.MAX_VALUE)));
        }
        return new User("u" + random.nextInt(5), random.nextInt(8) == 0, List.copyOf(rights), tokens);
    }

    static Right right(Random random) {
        return new Right(bucket(random), key(random), random.nextBoolean());
    }

    static String bucket(Random random) {
        return BUCKETS.get(random.nextInt(BUCKETS.size()));
    }

    static Bytes key(Random random) {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) -random.nextInt(2);
        }
        return Bytes.owning(key);
    }
}
