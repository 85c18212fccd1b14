/** The commands that the README and the manual show. */
@NullMarked
package dev.quorate.integration.docs;

import org.jspecify.annotations.NullMarked;
