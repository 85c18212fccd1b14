package dev.quorate.simulation;

import dev.quorate.core.mistakes.WithMistakes;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** For tests that plant a mistake and use {@link CatchingSeeds}. They run with {@code -Pfull}, and have time for a whole search. */
@Tag("full")
@WithMistakes
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface PlantedMistake {}
