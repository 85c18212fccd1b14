/** Clients that keep a cluster busy, and the judgement of what they were told. */
@NullMarked
package dev.quorate.integration.load;

import org.jspecify.annotations.NullMarked;
