/** The commands for developers: {@code kvctl dev}, the live page and {@code kvctl bench}. */
@NullMarked
package dev.quorate.integration.dev;

import org.jspecify.annotations.NullMarked;
