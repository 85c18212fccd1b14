package example;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Spring's annotations for caches, as Spring Boot configures them for Redis. */
@EnableAutoConfiguration
@EnableCaching
public class SpringCache {
    @Cacheable("prices")
    public String price(String item) {
        return UUID.randomUUID().toString();
    }

    @CacheEvict("prices")
    public void forget(String item) {}

    @CacheEvict(cacheNames = "prices", allEntries = true)
    public void forgetAll() {}

    public static void main(String[] arguments) {
        Map<String, Object> settings = Map.of(
                "spring.data.redis.url", System.getenv("REDIS_URL"),
                "spring.cache.redis.time-to-live", "1h",
                "spring.main.banner-mode", "off",
                "logging.level.root", "warn");
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(SpringCache.class)
                .web(WebApplicationType.NONE)
                .properties(settings)
                .run()) {
            check(context.getBean(SpringCache.class), context.getBean(StringRedisTemplate.class));
        }
    }

    private static void check(SpringCache shop, StringRedisTemplate redis) {
        String book = UUID.randomUUID().toString();
        String price = shop.price(book);
        shop.price("lamp");
        shop.price("desk");
        await(() -> redis.hasKey("prices::" + book) && redis.hasKey("prices::lamp") && redis.hasKey("prices::desk"));
        assert shop.price(book).equals(price) : "not cached";
        assert redis.getExpire("prices::" + book) > 3000 : "no TTL";

        shop.forget(book);
        await(() -> !redis.hasKey("prices::" + book));
        shop.forgetAll();
        await(() -> !redis.hasKey("prices::lamp") && !redis.hasKey("prices::desk"));
    }

    /** The cache writes in the background. */
    private static void await(BooleanSupplier condition) {
        Instant end = Instant.now().plus(Duration.ofMinutes(1));
        while (!condition.getAsBoolean()) {
            assert Instant.now().isBefore(end) : "the cache has not written within a minute";
        }
    }
}
