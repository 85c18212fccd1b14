/**
 * Plants mistakes in the product, so that a test can show that it would notice them. The product holds none of them: each is an {@link Edit} of the
 * source, stored in {@code src/test/mistakes} of the module whose tests plant it. A test marked {@link WithMistakes} runs on {@link EditedClasses}, and
 * switches one mistake on with {@link Planted}.
 */
package dev.quorate.core.mistakes;
