package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.examples.RecipesPage;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs docs/develop/recipes.md in two linked clusters of one node each. The assertions are in {@code src/test/python}. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class LinkedRecipesIT {
    @Test
    void theRecipesHoldAcrossALinkAsFarAsTheirPageSays(@TempDir Path work) throws Exception {
        Path shop = work.resolve("shop");
        PythonEnvironment.withSdk(shop);
        Files.copy(
                Sdk.REPOSITORY.resolve("integration-tests/src/test/python/linked_recipes.py"),
                shop.resolve("linked_recipes.py"));
        try (Sites sites = new Sites(work, false)) {
            Site east = sites.found("east", 1).start();
            Site west = sites.foundLike(east, "west", 1).start();
            sites.link(east, west);
            sites.awaitUp(Patience.LIMIT);
            for (Site site : List.of(east, west)) {
                RecipesPage.RECIPES.commands().forEach(site::succeeds);
                Files.writeString(
                        shop.resolve(site.name() + ".py"),
                        RecipesPage.RECIPES.module("'" + site.cluster().seeds() + "', timeout=30"));
            }

            Sdk.succeed("venv/bin/python linked_recipes.py", work, shop);
            sites.awaitUp(Patience.LIMIT);

            assertThat(Sdk.succeed("venv/bin/python -m unittest linked_recipes", work, shop)
                            .said())
                    .containsPattern("Ran [1-9]\\d* tests");
        }
    }
}
