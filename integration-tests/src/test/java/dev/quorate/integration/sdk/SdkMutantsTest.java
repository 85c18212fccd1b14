package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Only {@code -Pextended} runs the mutants of the SDKs, but a change that outdates one of them shall fail every build. */
final class SdkMutantsTest {
    /** Those of TypeScript change its compiled files, which a checkout lacks. */
    @Test
    void eachMutantOfPythonAndGoFindsItsText() throws IOException {
        assertThat(SdkMutant.all())
                .filteredOn(mutant -> mutant.sdk() != Sdk.TYPESCRIPT)
                .isNotEmpty()
                .allSatisfy(mutant -> mutant.sourceIn(Sdk.REPOSITORY.resolve(mutant.sdk().folder)));
    }
}
