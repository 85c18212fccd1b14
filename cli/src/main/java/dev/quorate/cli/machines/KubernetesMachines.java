package dev.quorate.cli.machines;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The pods of one StatefulSet, or of one for each rack. Every change names the version that {@link #list} has read, so a controller that was slow cannot
 * undo what another one has done since.
 */
public final class KubernetesMachines implements Machines {
    private final KubernetesApi api;
    /** Names, by rack. */
    private final Map<String, String> statefulSets = new TreeMap<>();

    private final Map<String, KubernetesApi.Scale> seen = new TreeMap<>();

    /** @param named one NAME, or RACK=NAME for each rack */
    public KubernetesMachines(KubernetesApi api, List<String> named) {
        this.api = api;
        for (String each : named) {
            int equals = each.indexOf('=');
            CommandFailure.require(
                    equals > 0 || equals < 0 && named.size() == 1,
                    "--statefulset takes one NAME, or RACK=NAME for each rack");
            String rack =
                    equals < 0 ? Inventory.ALL_RACKS : each.substring(0, equals).strip();
            String name =
                    KubernetesApi.name("StatefulSet", each.substring(equals + 1).strip());
            CommandFailure.require(
                    !statefulSets.containsValue(name) && statefulSets.put(rack, name) == null,
                    "--statefulset " + each + " repeats a rack or a name");
        }
    }

    @Override
    public Inventory list() throws IOException, InterruptedException {
        List<Machine> pods = new ArrayList<>();
        for (Map.Entry<String, String> set : statefulSets.entrySet()) {
            KubernetesApi.Scale scale = api.scale(set.getValue());
            seen.put(set.getKey(), scale);
            for (int ordinal = 0; ordinal < scale.replicas(); ordinal++) {
                String pod = set.getValue() + "-" + ordinal;
                pods.add(new Machine(pod, pod, set.getKey(), null, false));
            }
        }
        return new Inventory(pods, List.copyOf(statefulSets.keySet()), statefulSets);
    }

    @Override
    public void total(String rack, int machines) throws IOException, InterruptedException {
        if (machines > seen(rack).replicas()) {
            resize(rack, machines);
        }
    }

    @Override
    public void release(Machine pod) throws IOException, InterruptedException {
        int last = seen(pod.rack()).replicas() - 1;
        if (!pod.name().equals(statefulSets.get(pod.rack()) + "-" + last)) {
            throw new NotYet(pod.name() + " is not the last pod of its StatefulSet");
        }
        resize(pod.rack(), last);
    }

    private KubernetesApi.Scale seen(String rack) {
        return Objects.requireNonNull(seen.get(rack), "the rack was listed");
    }

    private void resize(String rack, int replicas) throws IOException, InterruptedException {
        seen.put(rack, api.resize(Objects.requireNonNull(statefulSets.get(rack)), seen(rack), replicas));
    }
}
