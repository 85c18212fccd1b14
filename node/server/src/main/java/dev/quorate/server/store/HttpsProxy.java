package dev.quorate.server.store;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The web proxy that {@code HTTPS_PROXY} names, for all hosts except those in {@code NO_PROXY}. Its password is never printed. */
final class HttpsProxy extends ProxySelector {
    private static final String IPV4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";

    /** Empty if the variable has a form that the node cannot use. */
    private final Optional<URI> address;

    private final List<String> exceptions;

    private HttpsProxy(Optional<URI> address, List<String> exceptions) {
        this.address = address;
        this.exceptions = exceptions;
    }

    static Optional<HttpsProxy> of(Map<String, String> environment) {
        String proxy = variable(environment, "HTTPS_PROXY");
        if (proxy.isEmpty()) {
            return Optional.empty();
        }
        String exceptions = variable(environment, "NO_PROXY").toLowerCase(Locale.ROOT);
        return Optional.of(new HttpsProxy(parse(proxy), List.of(exceptions.split("[,\\s]+", -1))));
    }

    /** As in curl, the name in lower case comes first. */
    private static String variable(Map<String, String> environment, String name) {
        return Stream.of(name.toLowerCase(Locale.ROOT), name)
                .map(spelling -> environment.getOrDefault(spelling, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static Optional<URI> parse(String text) {
        try {
            URI address = new URI(text.contains("://") ? text : "http://" + text);
            if ("http".equalsIgnoreCase(address.getScheme())
                    && address.getHost() != null
                    && address.getPort() <= 0xffff) {
                return Optional.of(address);
            }
        } catch (URISyntaxException malformed) {
            // Its message would repeat a password.
        }
        return Optional.empty();
    }

    boolean isUsable() {
        return address.isPresent();
    }

    /** The variable may be meant for other programs, so its form matters only for a store that is no exception. */
    void requireUsableFor(URI target) throws StoreException {
        if (!isUsable() && isUsedFor(target)) {
            throw StoreException.unavailable(
                    "its variable HTTPS_PROXY is not of the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT",
                    "correct the variable or add " + target.getHost() + " to NO_PROXY, and restart the node");
        }
    }

    /** {@code USER:PASSWORD}, with percent escapes decoded. */
    Optional<String> login() {
        return address.map(URI::getUserInfo);
    }

    String host() {
        return address.orElseThrow().getHost();
    }

    int port() {
        int port = address.orElseThrow().getPort();
        return port < 0 ? 80 : port;
    }

    boolean isUsedFor(URI target) {
        String host = String.valueOf(target.getHost()).toLowerCase(Locale.ROOT);
        String port = ":" + (target.getPort() < 0 ? 443 : target.getPort());
        return "https".equals(target.getScheme())
                && exceptions.stream()
                        .noneMatch(entry -> covers(entry, host)
                                || (entry.endsWith(port)
                                        && covers(entry.substring(0, entry.length() - port.length()), host)));
    }

    /** An entry is {@code *}, an address, a range of IPv4 addresses, or a domain with all names below it. */
    private static boolean covers(String entry, String host) {
        if (entry.equals("*") || entry.equals(host) || host.equals("[" + entry + "]")) {
            return true;
        }
        if (host.matches(IPV4)) {
            return entry.matches(IPV4 + "/([12]?[0-9]|3[0-2])") && isInRange(host, entry);
        }
        String domain = entry.replaceFirst("^\\*?\\.", "");
        return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
    }

    private static boolean isInRange(String host, String range) {
        String[] parts = range.split("/", 2);
        int freeBits = 32 - Integer.parseInt(parts[1]);
        return (bitsOf(host) >> freeBits) == (bitsOf(parts[0]) >> freeBits);
    }

    private static long bitsOf(String address) {
        return Stream.of(address.split("\\.", -1))
                .mapToLong(Long::parseLong)
                .reduce(0, (high, low) -> (high << 8) + low);
    }

    @Override
    public List<Proxy> select(URI target) {
        return List.of(
                isUsedFor(target)
                        ? new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host(), port()))
                        : Proxy.NO_PROXY);
    }

    /** There is no other proxy to try, and the failed request reports the cause. */
    @Override
    public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}

    @Override
    public String toString() {
        return address.isEmpty() ? "an unusable proxy" : host() + ":" + port();
    }
}
