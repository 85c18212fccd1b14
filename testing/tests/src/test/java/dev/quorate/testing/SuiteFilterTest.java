package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class SuiteFilterTest {
    private static final Suites SUITES = Suites.parse("""
            other-module  cli  *
            methods       its  SuiteFilterTest#with*
            tags          its  @sample
            rest          its  SuiteFilterTest
            """);

    /** It is only discovered. Maven does not run static inner classes. */
    static final class Sample {
        @Test
        void plain() {}

        @Test
        @Tag("sample")
        void tagged() {}

        @ParameterizedTest
        @ValueSource(ints = 1)
        void withArguments(int ignored) {}

        @Nested
        final class Inner {
            @Test
            void nested() {}
        }
    }

    @Test
    void eachTestIsLeftInOneSuite() {
        assertThat(methodsOf("other-module")).isEmpty();
        assertThat(methodsOf("methods")).containsExactly("withArguments");
        assertThat(methodsOf("tags")).containsExactly("tagged");
        assertThat(methodsOf("rest")).containsExactlyInAnyOrder("plain", "nested");
    }

    @Test
    void anUnknownSuiteIsRefusedWithTheKnownOnes() {
        assertThatThrownBy(() -> new SuiteFilter(SUITES, "tag", "its"))
                .hasMessage("there is no suite tag; choose one of other-module, methods, tags, rest");
    }

    private static List<String> methodsOf(String suite) {
        TestPlan plan = LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .enableLauncherSessionListenerAutoRegistration(false)
                        .enableTestExecutionListenerAutoRegistration(false)
                        .addPostDiscoveryFilters(new SuiteFilter(SUITES, suite, "its"))
                        .build())
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(Sample.class))
                        .build());
        return plan.getRoots().stream()
                .flatMap(engine -> plan.getDescendants(engine).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getMethodName())
                .toList();
    }
}
