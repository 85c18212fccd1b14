/** What the tests of all modules share. JUnit finds the listeners and extensions by itself, so a module only depends on this one. */
@NullMarked
package dev.quorate.testing;

import org.jspecify.annotations.NullMarked;
