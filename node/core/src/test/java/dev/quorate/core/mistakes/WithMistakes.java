package dev.quorate.core.mistakes;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The test runs on {@link EditedClasses}, so it may use {@link Planted}. Its parameters must be enums or values of the JDK. */
@Tag("mistake")
@ExtendWith(OnEditedClasses.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface WithMistakes {}
