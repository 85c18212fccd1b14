package dev.quorate.cli.dev;

import dev.quorate.cli.faults.Direction;
import java.io.IOException;
import java.util.List;

/** What a proxy connects, and can cut apart: the nodes of one cluster, or linked clusters. */
interface ProxiedNetwork {
    /** The names of all nodes or clusters. */
    List<String> names();

    /** The number in the proxy, of a name that the user has typed. */
    int number(String name);

    String name(int number);

    FaultPlan faults() throws IOException;

    /** Returns when the proxy has applied the plan. */
    void disturb(FaultPlan plan) throws IOException, InterruptedException;

    default String words(Direction direction) {
        return name(direction.from()) + "->" + name(direction.to());
    }
}
