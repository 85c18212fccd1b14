package dev.quorate.cli.kubernetes;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import dev.quorate.certificates.Authority;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.cli.kubernetes.Resources.Secret;
import dev.quorate.cli.machines.KubernetesApi;
import dev.quorate.cli.terminal.NewToken;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** Applies actions at the API server. Each request names the version of its object, so a controller that was slow changes nothing. */
record ResourceWriter(KubernetesApi api, ApiPaths paths, Installation installation) {
    private static final int PASSWORD_BYTES = 24;

    void perform(InstallationAction.OfKubernetes action) throws IOException, InterruptedException {
        if (action instanceof InstallationAction.ApplySecret apply) {
            applySecret(apply.name());
        } else if (action instanceof InstallationAction.CreateAuthority create) {
            Map<String, String> files =
                    Map.of(Secret.KEY, Authority.create(Instant.now()).pem());
            patch(paths.secret(create.secret().name()), create.secret(), Map.of(), Map.of("stringData", files));
        } else if (action instanceof InstallationAction.FillSecret fill) {
            fill(fill);
        } else if (action instanceof InstallationAction.MarkSecret mark) {
            patch(paths.secret(mark.secret().name()), mark.secret(), own(Map.of("cluster", mark.cluster())), Map.of());
        } else if (action instanceof InstallationAction.AddPods add) {
            patchSpec(paths.statefulSet(add.set().name()) + "/scale", add.set(), Map.of("replicas", add.replicas()));
        } else if (action instanceof InstallationAction.SetBudget set) {
            patchSpec(paths.budget(set.budget().name()), set.budget(), Map.of("minAvailable", set.minAvailable()));
        } else if (action instanceof InstallationAction.Evict evict) {
            evict(evict.pod());
        } else if (action instanceof InstallationAction.DeletePod delete) {
            delete(paths.pods(), delete.pod());
        } else if (action instanceof InstallationAction.MarkClaim mark) {
            Map<String, String> annotations = own(annotations(mark.marks()));
            annotations.putAll(Guards.OF_CLAIMS);
            patch(paths.claims() + "/" + mark.claim().name(), mark.claim(), annotations, Map.of());
        } else if (action instanceof InstallationAction.EnlargeClaim enlarge) {
            Map<String, ?> resources = Map.of("requests", Map.of("storage", quantity(enlarge.bytes())));
            patchSpec(paths.claims() + "/" + enlarge.claim().name(), enlarge.claim(), Map.of("resources", resources));
        } else {
            delete(paths.claims(), ((InstallationAction.DeleteClaim) action).claim());
        }
    }

    /**
     * A server-side apply, which never changes the contents. Unlike a POST, it names the Secret in its path, so the right to create can be limited to the
     * Secrets of this installation.
     */
    private void applySecret(String name) throws IOException, InterruptedException {
        Map<String, String> labels = installation.labels();
        labels.put("app.kubernetes.io/component", "credentials");
        Map<String, ?> metadata = Map.of("name", name, "labels", labels, "annotations", Guards.OF_SECRETS);
        api.apply(
                paths.secret(name) + "?fieldManager=quorate-secrets&force=true",
                new Gson().toJson(Map.of("apiVersion", "v1", "kind", "Secret", "metadata", metadata)));
    }

    private static Map<String, String> own(Map<String, String> annotations) {
        Map<String, String> prefixed = new TreeMap<>();
        annotations.forEach((name, value) -> prefixed.put(Resources.ANNOTATION + name, value));
        return prefixed;
    }

    /** With a binary unit, the server shows the largest one that fits. */
    private static String quantity(long bytes) {
        return bytes % 1024 == 0 ? bytes / 1024 + "Ki" : Long.toString(bytes);
    }

    private static Map<String, String> annotations(Marks marks) {
        return Map.of(
                "cluster",
                marks.cluster(),
                "node",
                marks.node(),
                "rescued",
                marks.rescued() ? "true" : "",
                "former",
                marks.former() ? "true" : "",
                "snapshot",
                marks.snapshot());
    }

    private void fill(InstallationAction.FillSecret action) throws IOException, InterruptedException {
        Map<String, String> files = new TreeMap<>(Map.of(Secret.CERTIFICATE, action.certificate()));
        boolean newToken = action.missing().contains(Secret.TOKEN);
        if (newToken) {
            files.put(Secret.TOKEN, NewToken.draw().text());
        }
        if (action.missing().contains(Secret.PASSWORDS)) {
            files.put(Secret.PASSWORDS, newPassword());
        }
        if (action.missing().contains(Secret.CREDENTIALS)) {
            files.put(Secret.CREDENTIALS, "quorate " + newPassword() + "\n");
        }
        patch(
                paths.secret(action.secret().name()),
                action.secret(),
                newToken ? own(Map.of("cluster", "")) : Map.of(),
                Map.of("stringData", files));
    }

    private static String newPassword() {
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        return HexFormat.of().formatHex(password);
    }

    /** It names only the uid, since the server itself changes the pod before it deletes it. */
    private void evict(Ref pod) throws IOException, InterruptedException {
        send(
                "POST",
                paths.pods() + "/" + pod.name() + "/eviction",
                Map.of(
                        "apiVersion",
                        "policy/v1",
                        "kind",
                        "Eviction",
                        "metadata",
                        Map.of("name", pod.name()),
                        "deleteOptions",
                        Map.of("preconditions", Map.of("uid", pod.uid()))));
    }

    private void delete(String collection, Ref object) throws IOException, InterruptedException {
        send(
                "DELETE",
                collection + "/" + object.name(),
                Map.of("preconditions", Map.of("uid", object.uid(), "resourceVersion", object.version())));
    }

    private void patchSpec(String path, Ref object, Map<String, ?> spec) throws IOException, InterruptedException {
        patch(path, object, Map.of(), Map.of("spec", spec));
    }

    /** @param annotations an empty one is removed */
    private void patch(String path, Ref object, Map<String, String> annotations, Map<String, ?> fields)
            throws IOException, InterruptedException {
        JsonObject changed = new JsonObject();
        annotations.forEach((name, value) -> changed.addProperty(name, value.isEmpty() ? null : value));
        Map<String, Object> patch = new TreeMap<>(fields);
        patch.put("metadata", Map.of("resourceVersion", object.version(), "annotations", changed));
        send("PATCH", path + "?fieldManager=quorate-controller", patch);
    }

    private void send(String method, String path, Map<String, ?> body) throws IOException, InterruptedException {
        api.change(method, path, new GsonBuilder().serializeNulls().create().toJson(body));
    }
}
