package dev.quorate.core.mistakes;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The test runs on {@link EditedClasses}, so it may use {@link Planted}. Its parameters must be enums or values of the JDK.
 *
 * <p>That copy must be compiled and warmed up, so these tests run only with {@code -Pfull}. They share it, so they run one at a time. Other tests may
 * run beside them, because no mistake reaches the shipped classes.
 */
@Tag("full")
@Tag("mistake")
@ResourceLock("the edited classes")
@ExtendWith(OnEditedClasses.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface WithMistakes {}
