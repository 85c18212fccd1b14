package dev.quorate.integration.redis;

import dev.quorate.integration.gateway.OutsideClients;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The tests in {@code integration-tests/redis-clients}. {@link RedisPageTest} keeps the manual's table of libraries equal to this list. */
enum RedisLibrary {
    DJANGO("Django", "python/django", Keys.INDEPENDENT),
    REDIS_PY("redis-py", "python/redis_py", Keys.SINGLE),
    DJANGO_REDIS("django-redis", "python/django_redis", Keys.INDEPENDENT),
    FLASK_SESSION("Flask-Session", "python/flask_session", Keys.SINGLE),
    FLASK_CACHING("Flask-Caching", "python/flask_caching", Keys.INDEPENDENT),
    FLASK_LIMITER("Flask-Limiter", "python/flask_limiter", Keys.SINGLE),
    PYRATE_LIMITER("PyrateLimiter", "python/pyrate_limiter", Keys.SINGLE),
    CONNECT_REDIS("connect-redis", "node/connect-redis", Keys.SINGLE),
    KEYV("Keyv", "node/keyv", Keys.SINGLE),
    RATE_LIMIT_REDIS("rate-limit-redis", "node/rate-limit-redis", Keys.SINGLE),
    RATE_LIMITER_FLEXIBLE("rate-limiter-flexible", "node/rate-limiter-flexible", Keys.SINGLE),
    ASYNC_RATELIMITER("async-ratelimiter", "node/async-ratelimiter", Keys.SINGLE),
    REDLOCK("redlock", "node/redlock", Keys.SINGLE),
    SPRING_CACHE("Spring Cache", "java/SpringCache", Keys.INDEPENDENT),
    SPRING_SESSION("Spring Session", "java/SpringSession", Keys.SINGLE),
    SHEDLOCK("ShedLock", "java/ShedLock", Keys.SINGLE),
    SCS("scs", "go/scs", Keys.SINGLE),
    REDSYNC("redsync", "go/redsync", Keys.SINGLE),
    REDISLOCK("bsm/redislock", "go/redislock", Keys.SINGLE),
    REDIS_RATE("redis_rate", "go/redis_rate", Keys.SINGLE),
    PHP_SESSIONS("PHP sessions", "php/sessions", Keys.SINGLE),
    LARAVEL("Laravel", "php/laravel", Keys.INDEPENDENT),
    SYMFONY_LOCK("Symfony Lock", "php/symfony-lock", Keys.SINGLE),
    RAILS("Rails", "ruby/rails", Keys.INDEPENDENT),
    RACK_ATTACK("Rack::Attack", "ruby/rack-attack", Keys.SINGLE),
    /** No library, and not in the manual's table. */
    REDIS_ITSELF("Redis", "tcl/redis", Keys.INDEPENDENT);

    /** Whether the gateway needs {@code --independent-keys}. */
    enum Keys {
        SINGLE,
        INDEPENDENT
    }

    static final Path FOLDER = ThisRelease.CHECKOUT.resolve("integration-tests/redis-clients");

    /** Redis's own tests send over 50,000 commands, one at a time. */
    private static final Duration PATIENCE = Duration.ofMinutes(Boolean.getBoolean("redis.full") ? 60 : 20);

    final String title;
    final String test;
    final Keys keys;

    RedisLibrary(String title, String test, Keys keys) {
        this.title = title;
        this.test = test;
        this.keys = keys;
    }

    /** The two suites of Python, and one library for each other language. */
    static List<RedisLibrary> usual() {
        return List.of(DJANGO, REDIS_PY, CONNECT_REDIS, SHEDLOCK, REDSYNC, PHP_SESSIONS, RACK_ATTACK);
    }

    /** Returns what the test has printed. */
    String passAgainst(String url) throws IOException, InterruptedException {
        return run(Map.of("REDIS_URL", url, "SHORT_EXPIRIES", Boolean.getBoolean("redis.full") ? "1" : ""), test)
                .out();
    }

    /** The folder in which the packages of its language are installed. */
    Path installed() throws IOException, InterruptedException {
        return Path.of(run(Map.of(), "--install", language()).out().strip());
    }

    String language() {
        return test.substring(0, test.indexOf('/'));
    }

    private static Ended run(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return new OutsideClients(FOLDER, PATIENCE).run(environment, arguments);
    }
}
