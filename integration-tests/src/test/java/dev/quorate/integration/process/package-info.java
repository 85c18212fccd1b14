/** Starts the programs of this build and of former releases, and makes sure that none outlives its test. */
@NullMarked
package dev.quorate.integration.process;

import org.jspecify.annotations.NullMarked;
