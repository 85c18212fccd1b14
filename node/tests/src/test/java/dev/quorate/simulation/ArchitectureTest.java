package dev.quorate.simulation;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.quorate.core.DeterminismTraps;
import dev.quorate.core.ShippedClasses;
import dev.quorate.simulation.check.History;
import dev.quorate.simulation.check.HistoryChecker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A run may depend only on its seed. Only the command that runs many seeds uses real time and threads. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class ArchitectureTest {
    /** Not static, so that its memory is free again after this class. */
    private final JavaClasses shipped = ShippedClasses.beside(Simulation.class);

    @Test
    void eachPackageUsesOnlyThoseBelowIt() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitecture()
                .layer("world")
                .definedBy("dev.quorate.simulation.world")
                .layer("check")
                .definedBy("dev.quorate.simulation.check")
                .layer("workload")
                .definedBy("dev.quorate.simulation.workload")
                .layer("plan")
                .definedBy("dev.quorate.simulation.plan")
                .layer("runs")
                .definedBy("dev.quorate.simulation")
                .whereLayer("world")
                .mayNotAccessAnyLayer()
                .whereLayer("check")
                .mayOnlyAccessLayers("world")
                .whereLayer("workload")
                .mayOnlyAccessLayers("world", "check")
                .whereLayer("plan")
                .mayOnlyAccessLayers("world", "workload")
                .check(shipped);
    }

    @Test
    void runsTheSameWayTwice() {
        classes()
                .that(describe("are simulated", type -> !isCommand(type) && !isHistory(type)))
                .should(DeterminismTraps.runTheSameWayTwice())
                .check(shipped);
        classes()
                .that(describe("are the history", ArchitectureTest::isHistory))
                .should(DeterminismTraps.runTheSameWayTwiceWithLocks())
                .check(shipped);
    }

    @Test
    void nothingSimulatedKnowsTheCommand() {
        noClasses()
                .that(describe("are not the command", type -> !isCommand(type)))
                .should()
                .dependOnClassesThat(describe(
                        "are the command or picocli",
                        type -> isCommand(type) || type.getPackageName().startsWith("picocli")))
                .check(shipped);
    }

    private static boolean isCommand(JavaClass type) {
        return isOrIsIn(type, SimCommand.class)
                || isOrIsIn(type, GossipCommand.class)
                || isOrIsIn(type, ScaleCommand.class)
                || isOrIsIn(type, SweepCommand.class);
    }

    /** Real clients with threads of their own use the history as well. */
    private static boolean isHistory(JavaClass type) {
        return isOrIsIn(type, History.class) || isOrIsIn(type, HistoryChecker.class);
    }

    private static boolean isOrIsIn(JavaClass type, Class<?> outermost) {
        return type.getName().equals(outermost.getName()) || type.getName().startsWith(outermost.getName() + "$");
    }
}
