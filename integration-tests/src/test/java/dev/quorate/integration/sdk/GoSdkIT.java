package dev.quorate.integration.sdk;

import java.nio.file.Path;

final class GoSdkIT extends SdkPackageChecks {
    GoSdkIT() {
        super(Sdk.GO);
    }

    /** The script writes nothing but {@code bin}, which git ignores. */
    @Override
    Path prepareCheck(Path work) {
        return Sdk.GO.sources();
    }
}
