package dev.quorate.integration.sdk;

import java.io.IOException;
import java.nio.file.Path;

final class TypeScriptSdkIT extends SdkPackageChecks {
    TypeScriptSdkIT() {
        super(Sdk.TYPESCRIPT);
    }

    @Override
    Path prepareCheck(Path work) throws IOException, InterruptedException {
        return Sdk.TYPESCRIPT.copyTo(work);
    }
}
