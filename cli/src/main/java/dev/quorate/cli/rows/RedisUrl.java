package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.cli.terminal.CommandFailure;
import java.net.URLDecoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The address of a Redis or Valkey server. Neither its text nor its errors show the password, as those of {@link java.net.URI} would. */
record RedisUrl(
        boolean tls,
        @Nullable String user,
        @Nullable String password,
        String host,
        int port,
        int database,
        boolean namesDatabase) {
    private static final int DEFAULT_PORT = 6379;
    /** The last @ ends the password, so only % needs an escape in it. */
    private static final Pattern FORM = Pattern.compile(
            "(?is)(?:redis|valkey)(?<tls>s)?://(?:(?:(?<user>[^:]*):)?(?<password>.*)@)?(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?");

    /** @param otherPassword applies if the URL has none */
    static RedisUrl parse(String text, @Nullable String otherPassword) {
        Matcher url = FORM.matcher(text.strip());
        CommandFailure.require(
                url.matches(),
                "--from takes a URL such as redis://HOST:6379/0, or rediss: for TLS; see 'kvctl import --help'");
        int port = url.group("port") == null ? DEFAULT_PORT : Integer.parseInt(url.group("port"));
        CommandFailure.require(port >= 1 && port <= 65_535, "the port of --from must be 1 to 65535");
        String password = decoded(url.group("password"));
        return new RedisUrl(
                url.group("tls") != null,
                decoded(url.group("user")),
                password == null ? otherPassword : password,
                url.group("host"),
                port,
                url.group("database") == null ? 0 : Integer.parseInt(url.group("database")),
                url.group("database") != null);
    }

    private static @Nullable String decoded(@Nullable String part) {
        try {
            return part == null || part.isEmpty() ? null : URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException quotesThePassword) {
            throw CommandFailure.usage("write a % in the user or password of --from as %25");
        }
    }

    /** A server that does not know a command repeats the beginning of its arguments. */
    String withoutPassword(String message) {
        String cut = message.replaceFirst("(?s), with args beginning.*", "");
        return password == null || password.isEmpty() ? cut : cut.replace(password, "...");
    }

    @Override
    public String toString() {
        return (tls ? "rediss://" : "redis://") + host + ":" + port + "/" + database;
    }
}
