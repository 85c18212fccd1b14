package dev.quorate.integration.sdk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The own tests of the SDKs for Python, Go and TypeScript notice the loss of each rule. The subclasses of {@link SdkPackageChecks} show that they pass otherwise. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SdkMutantsIT {
    private static final Predicate<String> CHOSEN =
            Pattern.compile(System.getProperty("sdk.mutants", "")).asPredicate();

    @TempDir
    private Path folder;

    @TestFactory
    Stream<DynamicTest> python() throws Exception {
        return caught(Sdk.PYTHON, () -> {
            Path copy = Sdk.PYTHON.copyTo(folder);
            PythonEnvironment.toTest(copy);
            // Importing the tests compiles them, the SDK and its libraries once for all mutants.
            String modules = SdkMutant.of(Sdk.PYTHON).stream()
                    .map(mutant -> mutant.test().split("\\.", 2)[0])
                    .distinct()
                    .collect(Collectors.joining(", "));
            Sdk.succeed(
                    "PYTHONDONTWRITEBYTECODE= PYTHONPATH=src:tests venv/bin/python -c 'import " + modules + "'",
                    folder,
                    copy);
            return copy;
        });
    }

    @TestFactory
    Stream<DynamicTest> go() throws Exception {
        return caught(Sdk.GO, () -> GoMutants.build(SdkMutant.of(Sdk.GO), folder));
    }

    @TestFactory
    Stream<DynamicTest> typeScript() throws Exception {
        return caught(Sdk.TYPESCRIPT, () -> {
            Path copy = Sdk.TYPESCRIPT.copyTo(folder);
            Sdk.succeed(
                    "cp -R '%1$s/dist' .; ln -s '%1$s/node_modules' .".formatted(TypeScriptBuild.ofToday()),
                    folder,
                    copy);
            return copy;
        });
    }

    private Stream<DynamicTest> caught(Sdk sdk, Callable<Path> preparation) throws Exception {
        assumeTrue(Sdk.isChosen(sdk.name()));
        Path prepared = preparation.call();
        return SdkMutant.of(sdk).stream()
                .filter(mutant -> CHOSEN.test(mutant.toString()))
                .map(mutant -> dynamicTest(mutant.toString(), () -> mutant.assertCaught(prepared, folder)));
    }
}
