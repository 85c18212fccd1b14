package dev.quorate.simulation.workload;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Reads and writes of the default bucket, which the history and the witnesses judge. A plan has one such workload.
 * The setup of the first cluster gives the numbers of keys and clients.
 */
public record KeyValueWorkload(List<ClientOp> steps) implements Workload<ClientOp> {

    @Override
    public KeyValueWorkload withSteps(List<ClientOp> fewer) {
        return new KeyValueWorkload(fewer);
    }

    @Override
    public Clients start(Stage stage) {
        int count = stage.fleet().first().setup().clients();
        Map<Integer, List<SimClient.Token>> tokens = new TreeMap<>();
        List<SimClient> clients = IntStream.range(0, count)
                .mapToObj(number -> new SimClient(number, stage, tokens))
                .toList();
        steps.forEach(operation -> clients.get(operation.client()).schedule(operation));
        return new KeyValueProbes(stage, new SimClient(count, stage, tokens));
    }
}
