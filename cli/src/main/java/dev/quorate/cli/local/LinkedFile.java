package dev.quorate.cli.local;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What a folder of linked clusters remembers between commands. Each cluster has an ordinary {@link ClusterFolder} below it, with its name.
 *
 * @param founded the last cluster number that was used; a cluster that is founded anew gets another one
 * @param proxy carries the traffic between the clusters, which it counts from 1 in the order of their names here
 */
public record LinkedFile(List<String> names, int founded, ClusterFile.Proxy proxy) {
    public static Optional<LinkedFile> read(ClusterFolder folder) {
        return StateFile.read(folder.linkedFile(), json -> decode(json, folder), ClusterFolder.DELETE_IT);
    }

    private static LinkedFile decode(JsonObject json, ClusterFolder folder) {
        ClusterFile.Proxy proxy = ClusterFile.proxy(json.getAsJsonObject("proxy"));
        return new LinkedFile(
                json.getAsJsonArray("names").asList().stream()
                        .map(JsonElement::getAsString)
                        .toList(),
                json.get("founded").getAsInt(),
                ClusterFolder.strange(proxy.process(), folder.root()) ? proxy.with(null) : proxy);
    }

    public void write(ClusterFolder folder) throws IOException {
        JsonObject json = new JsonObject();
        json.add("names", Json.strings(names));
        json.addProperty("founded", founded);
        json.add("proxy", ClusterFile.toJson(proxy));
        folder.replace(folder.linkedFile(), json.toString());
    }

    /** The folder for a command on one cluster: this one, or that of the linked cluster that the user has named. */
    public static ClusterFolder select(ClusterFolder folder, Optional<String> name) {
        LinkedFile file = read(folder).orElse(null);
        if (file == null) {
            if (name.isPresent()) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "no cluster " + name.get() + ": " + folder.root() + " holds no linked clusters",
                        "create them, for example: kvctl dev up --clusters east,west");
            }
            return folder;
        }
        if (name.isEmpty()) {
            throw CommandFailure.usage(
                    folder.root() + " holds the clusters " + String.join(", ", file.names),
                    "name one, for example with --cluster " + file.names.get(0));
        }
        return folder.linked(file.name(file.position(name.get())));
    }

    /** Counted from 1, as in the proxy. */
    public int position(String name) {
        if (!names.contains(name)) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "no cluster " + name + " in this folder",
                    "its clusters are " + String.join(", ", names));
        }
        return names.indexOf(name) + 1;
    }

    public String name(int position) {
        return names.get(position - 1);
    }
}
