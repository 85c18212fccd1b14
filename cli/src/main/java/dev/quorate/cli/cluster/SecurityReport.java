package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.admin.v1.GetSecurityRequest;
import dev.quorate.proto.admin.v1.GetSecurityResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the nodes say about TLS, and about the connections that lack it. */
final class SecurityReport {
    private static final int HOSTS_SHOWN = 10;

    private final Map<String, GetSecurityResponse> nodes = new LinkedHashMap<>();

    static GetSecurityResponse ask(Stubs stubs) {
        return stubs.security().getSecurity(GetSecurityRequest.getDefaultInstance());
    }

    void add(String node, GetSecurityResponse answer) {
        nodes.put(node, answer);
    }

    List<AdminConnection.Silent> askAll(AdminConnection admin) {
        return admin.askAll(SecurityReport::ask, this::add);
    }

    /** Hosts with their connections, in words; empty if there are none. */
    String plaintextClients() {
        return words(hosts(GetSecurityResponse::getPlaintextClientsList));
    }

    String plaintextPeers() {
        return words(hosts(GetSecurityResponse::getPlaintextPeersList));
    }

    /** Empty for a cluster that has neither TLS nor users, and stays on loopback. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        boolean secure = any(GetSecurityResponse::getRequiresTls);
        List<String> without = nodesThat(node -> !node.getHasTls());
        if (secure) {
            lines.add("TLS is required");
        } else if (without.isEmpty() && !nodes.isEmpty()) {
            lines.add("TLS is not required yet: kvctl cluster secure");
        } else if (any(GetSecurityResponse::getHasTls)) {
            lines.add("without TLS: " + String.join(", ", without));
        }
        List<String> insecure = nodesThat(GetSecurityResponse::getInsecure);
        if (!insecure.isEmpty()) {
            lines.add("'insecure: true' on " + String.join(", ", insecure)
                    + (secure
                            ? " has no effect any more: remove it"
                            : " lets other machines connect without encryption: see docs/operate/security.md"));
        }
        if (any(GetSecurityResponse::getHasTls)) {
            addUnlessEmpty(lines, "plaintext: ", plaintextClients());
            addUnlessEmpty(lines, "plaintext on the peer port: ", plaintextPeers());
        }
        if (any(node -> node.getHasTls() || node.getHasUsers())) {
            addUnlessEmpty(
                    lines, "without credentials: ", words(hosts(GetSecurityResponse::getWithoutCredentialsList)));
        }
        lines.addAll(warnings());
        return lines;
    }

    private static void addUnlessEmpty(List<String> lines, String label, String hosts) {
        if (!hosts.isEmpty()) {
            lines.add(label + hosts);
        }
    }

    /** Nodes that share an authority have the same warning. */
    private List<String> warnings() {
        return nodes.values().stream()
                .flatMap(node -> node.getWarningsList().stream())
                .distinct()
                .map(warning -> String.join(
                                ", ", nodesThat(node -> node.getWarningsList().contains(warning))) + ": " + warning)
                .toList();
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("requiresTls", any(GetSecurityResponse::getRequiresTls));
        json.add("withoutTls", Json.strings(nodesThat(node -> !node.getHasTls())));
        json.add("insecure", Json.strings(nodesThat(GetSecurityResponse::getInsecure)));
        json.add("plaintextClients", json(hosts(GetSecurityResponse::getPlaintextClientsList)));
        json.add("plaintextPeers", json(hosts(GetSecurityResponse::getPlaintextPeersList)));
        json.add("withoutCredentials", json(hosts(GetSecurityResponse::getWithoutCredentialsList)));
        json.add("warnings", Json.strings(warnings()));
        return json;
    }

    private static JsonObject json(SortedMap<String, Integer> hosts) {
        JsonObject json = new JsonObject();
        hosts.forEach(json::addProperty);
        return json;
    }

    private boolean any(Predicate<GetSecurityResponse> test) {
        return nodes.values().stream().anyMatch(test);
    }

    private List<String> nodesThat(Predicate<GetSecurityResponse> test) {
        return nodes.entrySet().stream()
                .filter(node -> test.test(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private SortedMap<String, Integer> hosts(
            Function<GetSecurityResponse, List<GetSecurityResponse.Connections>> list) {
        SortedMap<String, Integer> hosts = new TreeMap<>();
        for (GetSecurityResponse node : nodes.values()) {
            list.apply(node).forEach(from -> hosts.merge(from.getHost(), from.getCount(), Integer::sum));
        }
        return hosts;
    }

    private static String words(SortedMap<String, Integer> hosts) {
        String shown = hosts.entrySet().stream()
                .limit(HOSTS_SHOWN)
                .map(host -> host.getKey() + " (" + host.getValue()
                        + (host.getValue() == 1 ? " connection)" : " connections)"))
                .collect(Collectors.joining(", "));
        return hosts.size() > HOSTS_SHOWN
                ? shown + " and " + (hosts.size() - HOSTS_SHOWN) + " more: kvctl cluster status -o json"
                : shown;
    }
}
