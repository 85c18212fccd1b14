package dev.quorate.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** For the few integration tests of a plain {@code ./mvnw verify}. They need only a JDK, and no root. The others run with {@code -Pfull}. */
@Tag("quick")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Quick {}
