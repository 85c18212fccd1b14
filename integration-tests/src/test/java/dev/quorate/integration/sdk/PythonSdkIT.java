package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class PythonSdkIT extends SdkPackageChecks {
    PythonSdkIT() {
        super(Sdk.PYTHON);
    }

    @Override
    Path prepareCheck(Path work) throws IOException, InterruptedException {
        Path copy = Sdk.PYTHON.copyTo(work.resolve("check"));
        PythonEnvironment.toTest(copy);
        Files.createSymbolicLink(copy.resolve(".mypy_cache"), PythonEnvironment.mypyCacheOf("sdk-python"));
        return copy;
    }

    @Test
    void theMainReadmeShowsItsCart() throws IOException {
        Sdk.Recipe recipe = Sdk.PYTHON.recipe();
        assertThat(Files.readString(Sdk.REPOSITORY.resolve("README.md")))
                .contains(recipe.program() + "```\n\n" + recipe.commands());
    }
}
