package dev.quorate.integration.install;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The output of {@code kubectl kustomize}, and what Kubernetes makes of it for a pod. */
final class Manifests {
    static final String NAMESPACE = "shop";

    private final List<JsonObject> objects = new ArrayList<>();

    Manifests(String yaml) {
        new Load(LoadSettings.builder().build())
                .loadAllFromString(yaml)
                .forEach(object -> objects.add(new Gson().toJsonTree(object).getAsJsonObject()));
    }

    /** @param path names and positions, with slashes between them */
    static JsonElement at(JsonElement root, String path) {
        JsonElement found = root;
        for (String step : path.split("/", -1)) {
            found = found.isJsonArray()
                    ? found.getAsJsonArray().get(Integer.parseInt(step))
                    : found.getAsJsonObject().get(step);
        }
        return found;
    }

    JsonObject object(String kind, String name) {
        return objects.stream()
                .filter(object -> at(object, "kind").getAsString().equals(kind)
                        && at(object, "metadata/name").getAsString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    JsonElement statefulSet(String path) {
        return at(object("StatefulSet", "quorate"), "spec/" + path);
    }

    JsonElement container(String path) {
        return statefulSet("template/spec/containers/0/" + path);
    }

    /** As the headless service publishes it, without the cluster's domain. */
    String hostName(String pod) {
        return pod + "." + statefulSet("serviceName").getAsString() + "." + NAMESPACE + ".svc";
    }

    Map<String, String> environment(String pod) {
        Map<String, String> fields = Map.of("metadata.name", pod, "metadata.namespace", NAMESPACE);
        Map<String, String> environment = new LinkedHashMap<>();
        for (JsonElement variable : container("env").getAsJsonArray()) {
            environment.put(
                    at(variable, "name").getAsString(),
                    variable.getAsJsonObject().has("value")
                            ? expanded(at(variable, "value"), environment)
                            : fields.get(
                                    at(variable, "valueFrom/fieldRef/fieldPath").getAsString()));
        }
        return environment;
    }

    List<String> arguments(String pod) {
        return container("args").getAsJsonArray().asList().stream()
                .map(argument -> expanded(argument, environment(pod)))
                .toList();
    }

    /** Only earlier variables are replaced; other references stay. */
    private static String expanded(JsonElement text, Map<String, String> variables) {
        return Pattern.compile("\\$\\((\\w+)\\)")
                .matcher(text.getAsString())
                .replaceAll(found -> Matcher.quoteReplacement(variables.getOrDefault(found.group(1), found.group())));
    }

    /** Port and path, as the end of a URL. */
    String probe(String name) {
        JsonArray ports = container("ports").getAsJsonArray();
        JsonElement port = ports.asList().stream()
                .filter(each -> at(each, "name").equals(container(name + "/httpGet/port")))
                .findFirst()
                .orElseThrow();
        return ":" + at(port, "containerPort").getAsInt()
                + container(name + "/httpGet/path").getAsString();
    }
}
