package dev.quorate.server.tls;

import dev.quorate.server.config.Address;
import dev.quorate.server.config.NodeSettings;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The names and addresses by which clients may reach this node. */
final class OwnHosts {
    private OwnHosts() {}

    /** The first is the host that the node reports to clients. */
    static List<String> of(NodeSettings settings) {
        NodeSettings.Addresses reported = settings.origin().addresses();
        NodeSettings.Addresses listen = settings.listen();
        Set<String> hosts = new LinkedHashSet<>();
        boolean everywhere = false;
        for (Address address : List.of(
                reported.client(), reported.peer(), reported.admin(), listen.client(), listen.peer(), listen.admin())) {
            hosts.add(address.advertised().host());
            everywhere |= address.hostPort().isEverywhere();
        }
        settings.tls().ifPresent(tls -> hosts.addAll(tls.names()));
        hosts.addAll(List.of("localhost", "127.0.0.1", "::1"));
        if (everywhere) {
            addThoseOfTheMachine(hosts);
        }
        return List.copyOf(hosts);
    }

    private static void addThoseOfTheMachine(Set<String> hosts) {
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                    .forEach(address -> hosts.add(address.getHostAddress()));
            InetAddress machine = InetAddress.getLocalHost();
            hosts.add(machine.getHostName());
            hosts.add(machine.getCanonicalHostName());
        } catch (SocketException | UnknownHostException nameless) {
            // The configured ones must do.
        }
    }
}
