package dev.quorate.cli.machines;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The machines that a provider has now.
 *
 * @param racks in which it can start machines; empty for each rack of the cluster
 * @param series by rack, if its machines are named NAME-0, NAME-1 and so on: they are listed in that order, and only the last one can be released
 * @param unschedulable the names of those that are pods, and for which the scheduler has found no place
 */
public record Inventory(
        List<Machine> machines, List<String> racks, Map<String, String> series, List<String> unschedulable) {
    /** In place of a rack, for a provider that places machines itself. */
    public static final String ALL_RACKS = "*";

    public Inventory {
        machines = List.copyOf(machines);
        racks = List.copyOf(racks);
        series = Map.copyOf(series);
        unschedulable = List.copyOf(unschedulable);
    }

    public Inventory(List<Machine> machines, List<String> racks, Map<String, String> series) {
        this(machines, racks, series, List.of());
    }

    public Inventory(List<Machine> machines) {
        this(machines, List.of(), Map.of());
    }

    public List<Machine> in(String rack) {
        return machines.stream().filter(machine -> machine.rack().equals(rack)).toList();
    }

    /** How many machines the series of a rack must have to include this host; 0 if the host is not of that series. */
    public int totalWith(String rack, String host) {
        String name = series.get(rack);
        if (name == null) {
            return 0;
        }
        Matcher ordinal = Pattern.compile(Pattern.quote(name) + "-(0|[1-9][0-9]{0,3})(\\..*)?")
                .matcher(host);
        return ordinal.matches() ? Integer.parseInt(ordinal.group(1)) + 1 : 0;
    }
}
