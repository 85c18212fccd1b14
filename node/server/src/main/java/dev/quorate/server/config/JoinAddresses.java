package dev.quorate.server.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/** The defaults that let one configuration serve all machines: where a node with seeds listens, and under which name others reach it. */
final class JoinAddresses {
    private static final int CLIENT_PORT = 7400;
    private static final int PEER_PORT = 7401;
    private static final int ADMIN_PORT = 7402;

    private JoinAddresses() {}

    /** A peer address, in which the default port may be left out. */
    static Address seed(String text) {
        boolean hasPort = text.startsWith("[") ? text.contains("]:") : text.contains(":");
        return Address.parse(hasPort ? text : text + ":" + PEER_PORT);
    }

    /** A host without a port. */
    static String host(String text) {
        if (!text.startsWith("[") && text.indexOf(':') == text.lastIndexOf(':') && text.contains(":")
                || text.contains("]:")) {
            throw new IllegalArgumentException(
                    "'" + text + "' must be a host without a port: the ports are those of 'listen'");
        }
        return Address.parse((text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text) + ":" + PEER_PORT)
                .host();
    }

    /** Loopback, unless the node has TLS and its seeds may be other machines. */
    static NodeSettings.Addresses listen(List<Address> seeds, Optional<String> advertise, boolean tls) {
        String host = advertise
                .filter(name -> isWrittenAsLoopback(new Address(name, PEER_PORT)))
                .orElse(tls && !seeds.stream().allMatch(JoinAddresses::isWrittenAsLoopback) ? "0.0.0.0" : "127.0.0.1");
        return new NodeSettings.Addresses(
                new Address(host, CLIENT_PORT), new Address(host, PEER_PORT), new Address(host, ADMIN_PORT));
    }

    /** Many systems resolve their own host name to loopback, and other machines reach them under it all the same. */
    static boolean isWrittenAsLoopback(Address address) {
        return (address.hostPort().isLiteral() || address.host().equalsIgnoreCase("localhost")) && address.isLoopback();
    }

    /**
     * The seed that names this machine, else its full host name, else one of its addresses; empty if all seeds are on loopback. Seeds are not resolved: a
     * node with a new disk must come to the same name as before, whatever DNS knows at the moment.
     */
    static Optional<String> ownName(List<Address> seeds) {
        return seeds.stream().allMatch(JoinAddresses::isWrittenAsLoopback)
                ? Optional.empty()
                : Optional.of(ownName(seeds, machine()));
    }

    static String ownName(List<Address> seeds, Optional<InetAddress> machine) {
        String shortName = firstLabel(machine.map(InetAddress::getHostName).orElse(""));
        List<String> own = seeds.stream()
                .filter(seed -> !isWrittenAsLoopback(seed))
                .filter(seed -> seed.hostPort().isLiteral()
                        ? isOwnAddress(seed)
                        : firstLabel(seed.host()).equalsIgnoreCase(shortName))
                .map(Address::host)
                .distinct()
                .toList();
        return own.size() == 1
                ? own.get(0)
                : machine.filter(address -> !address.isLoopbackAddress())
                        .map(InetAddress::getCanonicalHostName)
                        .orElseGet(() ->
                                new Address("0.0.0.0", PEER_PORT).advertised().host());
    }

    private static String firstLabel(String name) {
        return name.split("\\.", -1)[0];
    }

    private static Optional<InetAddress> machine() {
        try {
            return Optional.of(InetAddress.getLocalHost());
        } catch (UnknownHostException nameless) {
            return Optional.empty();
        }
    }

    private static boolean isOwnAddress(Address literal) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(literal.host())) != null;
        } catch (IOException unknown) {
            return false;
        }
    }
}
