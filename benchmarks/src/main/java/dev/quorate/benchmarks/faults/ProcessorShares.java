package dev.quorate.benchmarks.faults;

import dev.quorate.benchmarks.cluster.Programs;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the nodes on one half of the processors and the generator, this process, on the other, with taskset of Linux. If they shared processors, a
 * generator without enough processor time would hide the effects on the nodes.
 */
final class ProcessorShares {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String ALLOWED = "Cpus_allowed_list:";

    private ProcessorShares() {}

    static void divide(ServerProcesses nodes) throws InterruptedException {
        List<Integer> processors = byCore(allowed());
        if (processors.size() < 2) {
            throw failure("there is one processor only");
        }
        int half = processors.size() / 2;
        for (long node : nodes.pids()) {
            bind(node, processors.subList(0, half));
        }
        bind(ProcessHandle.current().pid(), processors.subList(half, processors.size()));
    }

    /** The processors that this process may use; taskset or a container may have limited them. */
    private static List<Integer> allowed() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .filter(line -> line.startsWith(ALLOWED))
                    .flatMap(line -> numbers(line.substring(ALLOWED.length()).strip()))
                    .toList();
        } catch (IOException unreadable) {
            throw failure("cannot read " + STATUS);
        }
    }

    /** Of a list such as {@code 0-3,8}. */
    static Stream<Integer> numbers(String ranges) {
        return Arrays.stream(ranges.split(",")).flatMap(range -> {
            String[] ends = range.split("-");
            return IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                    .boxed();
        });
    }

    /** Threads of one core side by side, so that both are in one half. */
    private static List<Integer> byCore(List<Integer> processors) {
        return processors.stream()
                .sorted(Comparator.comparingInt(ProcessorShares::firstOfCore).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static int firstOfCore(int processor) {
        Path siblings = Path.of("/sys/devices/system/cpu/cpu" + processor + "/topology/thread_siblings_list");
        try {
            return numbers(Files.readString(siblings).strip()).findFirst().orElse(processor);
        } catch (IOException unknown) {
            return processor;
        }
    }

    private static void bind(long process, List<Integer> processors) throws InterruptedException {
        String list = processors.stream().map(String::valueOf).collect(Collectors.joining(","));
        if (Programs.output(Path.of("."), "taskset", "-a", "-c", "-p", list, Long.toString(process))
                .isEmpty()) {
            throw failure("taskset could not bind process " + process + " to processors " + list);
        }
    }

    private static CommandFailure failure(String why) {
        return new CommandFailure(
                ExitCode.PRECONDITION,
                "cannot run nodes and generator on different processors: " + why,
                "leave out --apart");
    }
}
