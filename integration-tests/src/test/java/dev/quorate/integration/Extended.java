package dev.quorate.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** For tests that do not fit into the time of {@code -Pfull}. They run with {@code -Pextended} or {@code -Psoak}, and when they are named. */
@Tag("extended")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Extended {}
