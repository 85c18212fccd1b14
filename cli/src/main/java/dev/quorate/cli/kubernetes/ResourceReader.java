package dev.quorate.cli.kubernetes;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Pem;
import dev.quorate.cli.kubernetes.Installation.Account;
import dev.quorate.cli.kubernetes.Installation.Rack;
import dev.quorate.cli.kubernetes.Resources.Budget;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Pod;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.cli.kubernetes.Resources.Secret;
import dev.quorate.cli.kubernetes.Resources.StatefulSet;
import dev.quorate.cli.machines.Machines;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@link Resources} from the API server. It names no resource version, so no answer comes from an outdated cache. */
final class ResourceReader {
    private static final int PAGE_ITEMS = 200;
    private static final Pattern MACHINE_LABEL = Pattern.compile(".*/(hostname|node|nodename|nodeid)");

    interface Server {
        /** Empty if there is no such object. */
        Optional<JsonObject> get(String path) throws IOException, InterruptedException;
    }

    private final Server server;
    private final ApiPaths paths;
    private final Installation installation;

    ResourceReader(Server server, ApiPaths paths, Installation installation) {
        this.server = server;
        this.paths = paths;
        this.installation = installation;
    }

    Resources read() throws IOException, InterruptedException {
        // The budget comes first, so that its version refuses a number from older sets. Pods come before the claims
        // that are made for them.
        Fields budget = required(paths.budget(installation.name()));
        List<Pod> pods = list(paths.pods(), installation.selector(), ResourceReader::pod);
        List<StatefulSet> sets = new ArrayList<>();
        for (Rack rack : installation.racks()) {
            sets.add(statefulSet(required(paths.statefulSet(rack.statefulSet())), rack));
        }
        Map<String, Secret> secrets = new TreeMap<>();
        List<String> unguarded = new ArrayList<>();
        for (Account account : installation.accounts()) {
            readSecret(account.secret(), unguarded).ifPresent(secret -> secrets.put(account.secret(), secret));
        }
        String name = installation.authoritySecret();
        Secret authority =
                authority(readSecret(name, unguarded).orElse(new Secret(new Ref(name, "", ""), Map.of(), "")));
        return new Resources(
                sets,
                pods,
                claims(pods),
                new Budget(ref(budget), budget.number("spec", "minAvailable")),
                authority,
                secrets,
                unguarded);
    }

    /** Adds the name to the list if the Secret is missing or unguarded. */
    private Optional<Secret> readSecret(String name, List<String> unguarded) throws IOException, InterruptedException {
        Optional<Fields> found = server.get(paths.secret(name)).map(Fields::new);
        if (found.filter(secret -> hasAnnotations(secret, Guards.OF_SECRETS)).isEmpty()) {
            unguarded.add(name);
        }
        return found.map(ResourceReader::secret);
    }

    private static boolean hasAnnotations(Fields object, Map<String, String> annotations) {
        return annotations.entrySet().stream()
                .allMatch(each ->
                        object.text("metadata", "annotations", each.getKey()).equals(each.getValue()));
    }

    private Fields required(String path) throws IOException, InterruptedException {
        return new Fields(server.get(path).orElseThrow(() -> new Machines.NotYet(path + " does not exist")));
    }

    private <T> List<T> list(String path, String selector, Function<Fields, T> reader)
            throws IOException, InterruptedException {
        List<T> items = new ArrayList<>();
        String next = "";
        do {
            Fields page = required(path + "?limit=" + PAGE_ITEMS + "&labelSelector=" + encoded(selector) + "&continue="
                    + encoded(next));
            page.each("items").map(reader).forEach(items::add);
            next = page.text("metadata", "continue");
        } while (!next.isEmpty());
        return items;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Ref ref(Fields object) {
        Fields metadata = object.at("metadata");
        return new Ref(metadata.text("name"), metadata.text("uid"), metadata.text("resourceVersion"));
    }

    private static String annotation(Fields object, String name) {
        return object.text("metadata", "annotations", Resources.ANNOTATION + name);
    }

    private static StatefulSet statefulSet(Fields set, Rack rack) {
        boolean observed = set.number("status", "observedGeneration") == set.number("metadata", "generation");
        return new StatefulSet(
                ref(set),
                rack,
                set.number("spec", "replicas"),
                annotation(set, "values"),
                observed ? set.text("status", "updateRevision") : "");
    }

    static Pod pod(Fields pod) {
        Fields state = entry(pod.each("status", "containerStatuses"), "name", "quorate")
                .at("state");
        Pod.Phase phase;
        String problem = "";
        if (pod.has("metadata", "deletionTimestamp")) {
            phase = Pod.Phase.TERMINATING;
        } else if (!pod.has("spec", "nodeName")) {
            phase = Pod.Phase.UNSCHEDULED;
            problem = condition(pod, "PodScheduled").text("message");
        } else if (state.has("running")) {
            phase = condition(pod, "Ready").isTrue("status") ? Pod.Phase.READY : Pod.Phase.RUNNING;
        } else {
            phase = Pod.Phase.STOPPED;
            problem = state.text(state.has("waiting") ? "waiting" : "terminated", "reason");
        }
        return new Pod(ref(pod), pod.text("metadata", "labels", "controller-revision-hash"), phase, problem);
    }

    private static Fields condition(Fields pod, String type) {
        return entry(pod.each("status", "conditions"), "type", type);
    }

    private static Fields entry(Stream<Fields> list, String key, String value) {
        return list.filter(each -> each.text(key).equals(value)).findFirst().orElse(new Fields(JsonNull.INSTANCE));
    }

    private static Secret secret(Fields secret) {
        Map<String, String> files = new TreeMap<>();
        for (String name :
                List.of(Secret.KEY, Secret.CERTIFICATE, Secret.TOKEN, Secret.PASSWORDS, Secret.CREDENTIALS)) {
            files.put(name, new String(Base64.getDecoder().decode(secret.text("data", name)), StandardCharsets.UTF_8));
        }
        return new Secret(ref(secret), files, annotation(secret, "cluster"));
    }

    /** With the certificates that its key file has now, which an operator may have replaced. */
    private static Secret authority(Secret secret) throws IOException {
        String key = secret.file(Secret.KEY);
        if (key.isEmpty()) {
            return secret;
        }
        String source = "the Secret " + secret.ref().name();
        Authority authority = Authority.of(source, Pem.parse(source, key.getBytes(StandardCharsets.UTF_8)));
        return new Secret(secret.ref(), Map.of(Secret.KEY, key, Secret.CERTIFICATE, authority.publicPem()), "");
    }

    List<Claim> claims(List<Pod> pods) throws IOException, InterruptedException {
        List<Fields> found = list(
                        paths.claims(), "", claim -> Optional.of(claim).filter(this::isOurs))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        Set<String> mounted = new TreeSet<>();
        pods.stream()
                .filter(pod -> pod.phase() != Pod.Phase.UNSCHEDULED)
                .forEach(pod -> mounted.add(Claim.PREFIX + pod.name()));
        if (!found.stream().allMatch(claim -> mounted.contains(ref(claim).name()))) {
            list(paths.pods(), "", ResourceReader::mountedClaims).forEach(mounted::addAll);
        }
        List<Claim> claims = new ArrayList<>();
        for (Fields claim : found) {
            Claim.Phase phase = phase(claim);
            boolean inUse = mounted.contains(ref(claim).name());
            boolean mayBeLost = phase == Claim.Phase.BOUND
                    && !inUse
                    && installation.volumes().readsNodes();
            claims.add(new Claim(
                    ref(claim),
                    phase,
                    size(claim),
                    inUse,
                    mayBeLost ? lostMachine(claim.text("spec", "volumeName")) : "",
                    marks(claim),
                    isLabelled(claim),
                    hasAnnotations(claim, Guards.OF_CLAIMS)));
        }
        return claims;
    }

    private static Claim.Phase phase(Fields claim) {
        if (claim.has("metadata", "deletionTimestamp")) {
            return Claim.Phase.TERMINATING;
        }
        return claim.text("status", "phase").equals("Bound") ? Claim.Phase.BOUND : Claim.Phase.WITHOUT_VOLUME;
    }

    private static Claim.Size size(Fields claim) {
        return new Claim.Size(
                claim.bytes("spec", "resources", "requests", "storage"),
                claim.bytes("status", "capacity", "storage"),
                claim.each("status", "conditions")
                        .filter(condition -> condition.isTrue("status"))
                        .map(condition -> (condition.text("type") + " " + condition.text("message")).strip())
                        .collect(Collectors.joining("; ")));
    }

    private boolean isLabelled(Fields claim) {
        return installation.labels().entrySet().stream()
                .allMatch(label ->
                        claim.text("metadata", "labels", label.getKey()).equals(label.getValue()));
    }

    /** A StatefulSet does not label a claim that somebody has made for it, such as for a retained volume. The labels find those of former zones. */
    private boolean isOurs(Fields claim) {
        String name = ref(claim).name();
        return name.startsWith(Claim.PREFIX)
                && (isLabelled(claim)
                        || installation.racks().stream()
                                .anyMatch(rack -> rack.replicasWith(name.substring(Claim.PREFIX.length())) > 0));
    }

    private static List<String> mountedClaims(Fields pod) {
        return pod.has("spec", "nodeName")
                ? pod.each("spec", "volumes")
                        .map(volume -> volume.text("persistentVolumeClaim", "claimName"))
                        .toList()
                : List.of();
    }

    private static Marks marks(Fields claim) {
        return new Marks(
                annotation(claim, "cluster"),
                annotation(claim, "node"),
                annotation(claim, "rescued").equals("true"),
                annotation(claim, "former").equals("true"),
                annotation(claim, "snapshot"));
    }

    /** Some network volumes name a machine too, so the kind of the volume must also say that it is local. */
    private String lostMachine(String volumeName) throws IOException, InterruptedException {
        Fields volume =
                new Fields(server.get("/api/v1/persistentvolumes/" + volumeName).orElseGet(JsonObject::new)).at("spec");
        boolean local = volume.has("local")
                || volume.has("hostPath")
                || installation.volumes().localDrivers().contains(volume.text("csi", "driver"));
        List<Fields> alternatives =
                volume.each("nodeAffinity", "required", "nodeSelectorTerms").toList();
        if (!local || alternatives.size() != 1) {
            return "";
        }
        Fields tie = alternatives
                .get(0)
                .each("matchExpressions")
                .filter(each -> MACHINE_LABEL.matcher(each.text("key")).matches()
                        && each.text("operator").equals("In")
                        && each.texts("values").size() == 1)
                .findFirst()
                .orElse(null);
        if (tie == null) {
            return "";
        }
        String machine = tie.texts("values").get(0);
        // The label need not be the Node's name, and a Node that has just returned may lack the label of its driver.
        boolean gone = list("/api/v1/nodes", tie.text("key") + "=" + machine, ResourceReader::ref)
                        .isEmpty()
                && server.get("/api/v1/nodes/" + machine).isEmpty();
        return gone ? machine : "";
    }
}
