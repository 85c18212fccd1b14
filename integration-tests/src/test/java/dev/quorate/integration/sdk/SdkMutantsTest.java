package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only {@link SdkMutantsIT} runs the mutants of the SDKs, but a change that outdates one of them shall fail every build. */
final class SdkMutantsTest {
    /** Those of TypeScript change its compiled files, which a checkout lacks. */
    @Test
    void eachMutantOfPythonAndGoFindsItsText() throws IOException {
        for (Sdk sdk : List.of(Sdk.PYTHON, Sdk.GO)) {
            assertThat(SdkMutant.of(sdk)).isNotEmpty().allSatisfy(mutant -> mutant.plantedIn(sdk.sources()));
        }
    }

    @Test
    void eachMutantOfGoLiesInAFunction() throws IOException {
        List<SdkMutant> mutants = SdkMutant.of(Sdk.GO);
        assertThat(GoMutants.sourcesWith(mutants))
                .containsKeys(mutants.stream().map(SdkMutant::file).toArray(String[]::new));
    }
}
