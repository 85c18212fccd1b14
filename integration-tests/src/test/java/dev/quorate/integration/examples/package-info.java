/** The example programs and the recipes of the manual. */
@NullMarked
package dev.quorate.integration.examples;

import org.jspecify.annotations.NullMarked;
