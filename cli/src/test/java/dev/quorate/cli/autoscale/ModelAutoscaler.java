package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.reconcile.ControllerMetrics;
import dev.quorate.cli.reconcile.Event;
import dev.quorate.cli.reconcile.Reconciler;
import java.util.function.Consumer;

/** One process of the autoscaler, on the time of a {@link ModelCluster}. */
record ModelAutoscaler(Reconciler<ObservedState> reconciler, ControllerMetrics metrics) {
    static ModelAutoscaler start(
            ModelCluster cluster, Machines machines, Timing timing, boolean acts, Consumer<Event> log) {
        ControllerMetrics metrics = new ControllerMetrics();
        ScalingController controller = new ScalingController(
                cluster, machines, new ScalingController.Settings(timing, null), () -> cluster.now, metrics);
        return new ModelAutoscaler(new Reconciler<>(controller, acts, log, metrics), metrics);
    }

    boolean step() throws InterruptedException {
        return reconciler.reconcile();
    }
}
