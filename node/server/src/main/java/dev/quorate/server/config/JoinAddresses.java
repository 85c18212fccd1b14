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
    private static boolean isWrittenAsLoopback(Address address) {
        return (address.hostPort().isLiteral() || address.host().equalsIgnoreCase("localhost")) && address.isLoopback();
    }

    /** The seed that names this machine, else its full host name; empty if other machines may not find it under that, or all seeds are on loopback. */
    static Optional<String> ownName(List<Address> seeds) {
        if (seeds.stream().allMatch(JoinAddresses::isWrittenAsLoopback)) {
    return Optional.empty();
}
        return seeds.stream()
                .filter(seed -> !isWrittenAsLoopback(seed))
                .map(Address::host)
                .filter(JoinAddresses::isThisMachine)
                .findFirst()
                .or(() -> machine().filter(address -> !address.isLoopbackAddress()).map(InetAddress::getCanonicalHostName));
    }

    private static Optional<InetAddress> machine() {
        try {
            return Optional.of(InetAddress.getLocalHost());
        } catch (UnknownHostException nameless) {
            return Optional.empty();
        }
    }

    /** A name for several machines, as that of a Kubernetes service, does not count. */
    private static boolean isThisMachine(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
                    return false;
                }
            }
            return true;
        } catch (IOException unknown) {
            return false;
        }
    }
}
