package dev.quorate.integration.install;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The output of {@code kubectl kustomize} or {@code helm template}. */
final class Manifests {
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

    List<JsonObject> all() {
        return objects;
    }
}
