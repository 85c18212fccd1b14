package dev.quorate.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * For the few classes that count failed calls with the SDK's default timeout or in benchmarks. With {@code -Pfull} they run one at a time, after the others, so that no
 * neighbour uses up their budgets.
 */
@Tag("alone")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface Alone {}
