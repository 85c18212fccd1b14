package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Pem;
import dev.quorate.cli.connect.Batches;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.redis.commands.ValueFormat;
import dev.quorate.redis.protocol.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisAccessControlException;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * Reads the strings of one database of a running Redis or Valkey, and counts its keys of other types. For a bucket that the gateway can serve, it reads
 * hashes, sorted sets and lists too, and gives all values in the gateway's format. It changes nothing in Redis.
 */
public final class RedisSource {
    private static final int PAGE_KEYS = 500;
    /** No node accepts more, and a string may have 512 MiB. */
    static final int LARGEST_VALUE_BYTES = 1 << 20;

    private static final int NAMED_PER_TYPE = 5;
    static final long NO_TTL = -1;

    private final RedisUrl url;
    private final Row.Origin origin;
    private final boolean allowStale;
    private final DefaultJedisClientConfig config;
    private final ScanParams scan = new ScanParams().count(PAGE_KEYS);
    private final Map<String, Long> otherTypes = new TreeMap<>();

    private record Page(ScanResult<byte[]> scan, List<Found> keys) {}

    private record Found(ByteString key, Response<String> type, Response<Long> bytes) {}

    private record Wanted(List<Found> strings, List<RedisCollections.TypedKey> collections) {}

    private record Fetched(ByteString key, Response<byte[]> value, Response<Long> ttlMillis) {}

    /**
     * @param ca the authorities for TLS; null for those of the system
     * @param allowStale whether a replica that has lost its primary gets a warning instead of an error
     */
    public RedisSource(
            String address, @Nullable String pattern, @Nullable Path ca, boolean allowStale, GlobalOptions options) {
        this.allowStale = allowStale;
        url = RedisUrl.parse(address, options.terminal().environment().get("REDISCLI_AUTH"));
        origin = new Row.Origin(url.toString(), 0);
        CommandFailure.require(ca == null || url.tls(), "--from-ca needs a URL that begins with rediss:");
        DefaultJedisClientConfig.Builder builder = DefaultJedisClientConfig.builder()
                .serverDefaultProtocol()
                .user(url.user())
                .password(url.password())
                .database(url.database())
                .timeoutMillis(
                        (int) Math.min(Integer.MAX_VALUE, options.timeout().toMillis()));
        if (url.tls()) {
            builder.sslOptions(
                    ca == null
                            ? SslOptions.defaults()
                            : trusting(options.terminal().workingDirectory().resolve(ca)));
        }
        config = builder.build();
        if (pattern != null) {
            scan.match(RawText.bytes(pattern).toByteArray());
        }
    }

    /** Jedis takes authorities only as a key store. */
    private static SslOptions trusting(Path ca) {
        try {
            InputStream pem = new ByteArrayInputStream(Pem.bytes(ca));
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            char[] noSecret = "public".toCharArray();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            store.store(bytes, noSecret);
            return SslOptions.builder()
                    .trustStoreType("PKCS12")
                    .truststore(() -> new ByteArrayInputStream(bytes.toByteArray()), noSecret)
                    .build();
        } catch (IOException | GeneralSecurityException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "cannot read certificates in PEM from " + ca + ": " + e.getMessage(), null, e);
        }
    }

    /** The number of keys that were not imported, by their type. */
    public Map<String, Long> otherTypes() {
        return Collections.unmodifiableMap(otherTypes);
    }

    public void read(RowSink sink) throws InterruptedException {
        RedisConnection redis = new RedisConnection(
                () -> new Jedis(new HostAndPort(url.host(), url.port()), config),
                new RedisChecks(origin, url.namesDatabase(), allowStale, sink));
        RedisCollections collections = new RedisCollections(
                redis, origin, sink, (key, cause) -> reject(key, url.withoutPassword(cause), sink));
        try (redis) {
            Page page = redis.read(open -> page(open, ScanParams.SCAN_POINTER_START_BINARY));
            while (true) {
                Wanted wanted = wanted(page.keys(), sink);
                for (List<Found> batch : Batches.of(
                        wanted.strings(), found -> found.bytes().get().intValue())) {
                    pass(redis.read(open -> fetch(open, batch)), sink);
                }
                collections.read(wanted.collections());
                if (page.scan().isCompleteIteration()) {
                    return;
                }
                byte[] cursor = page.scan().getCursorAsBytes();
                page = redis.read(open -> page(open, cursor));
            }
        } catch (JedisException e) {
            throw failure(e, redis.hasAnswered());
        }
    }

    private Page page(Jedis redis, byte[] cursor) {
        Page page = new Page(redis.scan(cursor, scan), new ArrayList<>());
        try (Pipeline pipeline = redis.pipelined()) {
            for (byte[] key : page.scan().getResult()) {
                page.keys().add(new Found(ByteString.copyFrom(key), pipeline.type(key), pipeline.strlen(key)));
            }
        }
        return page;
    }

    private Wanted wanted(List<Found> all, RowSink sink) {
        Wanted wanted = new Wanted(new ArrayList<>(), new ArrayList<>());
        for (Found found : all) {
            try {
                String type = found.type().get();
                RedisCollectionType collection = RedisCollectionType.named(type);
                if (collection != null && sink.suitsGateway()) {
                    wanted.collections().add(new RedisCollections.TypedKey(found.key(), collection));
                } else if (!type.equals("string")) {
                    countOther(type, found.key(), sink);
                } else if (found.bytes().get() > LARGEST_VALUE_BYTES) {
                    reject(
                            found.key(),
                            "its value has " + found.bytes().get() + " bytes, and no node accepts more than "
                                    + LARGEST_VALUE_BYTES,
                            sink);
                } else {
                    wanted.strings().add(found);
                }
            } catch (JedisDataException refused) {
                reject(found.key(), cause(refused), sink);
            }
        }
        return wanted;
    }

    private void countOther(String type, ByteString key, RowSink sink) {
        // "none" is the type of a key that has ended since the scan.
        if (!type.equals("none") && otherTypes.merge(type, 1L, Long::sum) <= NAMED_PER_TYPE) {
            String why = RedisCollectionType.named(type) != null
                    ? "only a linearizable bucket without a separator takes this type, for 'kvctl redis'"
                    : "it is no string, hash, sorted set or list";
            sink.warn(origin, "the " + type + " " + new Key(key) + " is not imported, because " + why);
        }
    }

    private static List<Fetched> fetch(Jedis redis, List<Found> batch) {
        List<Fetched> all = new ArrayList<>();
        try (Pipeline pipeline = redis.pipelined()) {
            for (Found found : batch) {
                byte[] key = found.key().toByteArray();
                all.add(new Fetched(found.key(), pipeline.get(key), pipeline.pttl(key)));
            }
        }
        return all;
    }

    private void pass(List<Fetched> all, RowSink sink) throws InterruptedException {
        Instant now = sink.clock().instant();
        for (Fetched fetched : all) {
            try {
                byte[] value = fetched.value().get();
                long ttlMillis = fetched.ttlMillis().get();
                // Otherwise the key has ended since the scan.
                if (value != null && ttlMillis >= NO_TTL) {
                    byte[] stored = sink.suitsGateway()
                            ? ValueFormat.ofString(Bytes.wrap(value)).array()
                            : value;
                    sink.accept(Row.of(origin, fetched.key(), ByteString.copyFrom(stored), expiry(now, ttlMillis)));
                }
            } catch (JedisDataException refused) {
                reject(fetched.key(), cause(refused), sink);
            }
        }
    }

    /** Redis counts to the last millisecond in which a key exists, and a bucket takes the first in which it does not. */
    static @Nullable Instant expiry(Instant now, long ttlMillis) {
        return ttlMillis == NO_TTL ? null : now.truncatedTo(ChronoUnit.MILLIS).plusMillis(ttlMillis + 1);
    }

    private void reject(ByteString key, String cause, RowSink sink) {
        sink.reject(origin, new Key(key) + ": " + cause);
    }

    /** Without the exception itself, which --debug would print. */
    private CommandFailure failure(JedisException e, boolean begun) {
        String message = url + ": " + cause(e) + (begun ? "; the import is incomplete" : "");
        if (e instanceof JedisAccessControlException || message.contains("NOAUTH")) {
            return new CommandFailure(
                    ExitCode.DENIED,
                    message,
                    "check the user and its rights, and give its password in REDISCLI_AUTH or in the URL");
        }
        if (begun) {
            return new CommandFailure(ExitCode.FAILURE, message, "run the command again when the server answers");
        }
        return new CommandFailure(
                ExitCode.FAILURE,
                message,
                e instanceof JedisConnectionException
                        ? "check the address; a server with TLS needs rediss:, and --from-ca if it has its own CA"
                        : null);
    }

    private String cause(JedisException e) {
        Throwable inner = e.getSuppressed().length > 0 ? e.getSuppressed()[0] : e.getCause();
        return url.withoutPassword(e.getMessage() + (inner == null ? "" : " (" + inner.getMessage() + ")"));
    }
}
