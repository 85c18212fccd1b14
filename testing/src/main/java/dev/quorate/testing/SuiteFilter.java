package dev.quorate.testing;

import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** With {@code -Dsuite=NAME}, leaves out the tests of all other {@link Suites}. */
public final class SuiteFilter implements PostDiscoveryFilter {
    private record Choice(Suites suites, String suite, String module) {}

    private final Optional<Choice> choice;

    public SuiteFilter() {
        choice = Optional.ofNullable(System.getProperty("suite"))
                .flatMap(suite -> MavenModule.current()
                        .map(module -> choose(Suites.of(module.checkout()), suite, module.name())));
    }

    SuiteFilter(Suites suites, String suite, String module) {
        choice = Optional.of(choose(suites, suite, module));
    }

    private static Choice choose(Suites suites, String suite, String module) {
        if (!suites.names().contains(suite)) {
            throw new IllegalArgumentException(
                    "there is no suite " + suite + "; choose one of " + String.join(", ", suites.names()));
        }
        return new Choice(suites, suite, module);
    }

    /** JUnit removes a class when none of its methods is left. */
    @Override
    public FilterResult apply(TestDescriptor test) {
        if (choice.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource source)) {
            return FilterResult.includedIf(true);
        }
        Choice chosen = choice.get();
        Suites.TestCase testCase = new Suites.TestCase(
                chosen.module(),
                source.getClassName().split("\\$")[0],
                source.getMethodName(),
                test.getTags().stream().map(TestTag::getName).collect(Collectors.toSet()));
        return FilterResult.includedIf(chosen.suites()
                .ruleFor(testCase)
                .filter(rule -> rule.suite().equals(chosen.suite()))
                .isPresent());
    }
}
