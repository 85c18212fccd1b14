package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.integration.sdk.Sdk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands and programs of docs/develop/recipes.md and indexes.md. The assertions are in {@code src/test/python}. They count increments and the winners of races,
 * so the cluster has one node, which no starved peer can leave in doubt.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RecipesIT {
    @Test
    void everyRecipeDoesWhatItsPageSays(@TempDir Path work) throws Exception {
        assertThat(run(RecipesPage.RECIPES, "test_recipes", work)).containsPattern("Ran [1-9]\\d+ tests");
    }

    @Test
    void theExamplesOfIndexesDoWhatTheirPageSays(@TempDir Path work) throws Exception {
        assertThat(run(RecipesPage.INDEXES, "test_indexes", work)).containsPattern("Ran [1-9]\\d* tests");
    }

    /** Returns what the tests have printed. */
    private static String run(RecipesPage page, String tests, Path work) throws Exception {
        Path shop = work.resolve("shop");
        PythonEnvironment.withSdk(shop);
        try (Cluster cluster =
                Cluster.start(work.resolve("cluster"), ClusterPlan.of(1, 138).inThisJvm())) {
            page.commands().forEach(cluster::administer);
            String settings = "'%s', ca='%s', token='%s', timeout=30"
                    .formatted(
                            cluster.node(1).clientAddress(),
                            cluster.operator().publicAuthority(),
                            cluster.operator().token());
            Files.writeString(shop.resolve("recipes.py"), page.module(settings));
            Files.copy(
                    Sdk.REPOSITORY.resolve("integration-tests/src/test/python/" + tests + ".py"),
                    shop.resolve(tests + ".py"));

            return Sdk.succeed("venv/bin/python -m unittest " + tests, work, shop)
                    .said();
        }
    }
}
