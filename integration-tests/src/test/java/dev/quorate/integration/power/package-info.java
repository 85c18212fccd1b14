/** Power cuts on real file systems. A killed process leaves its writes in the page cache, so only these tests can show that a sync is missing. */
@NullMarked
package dev.quorate.integration.power;

import org.jspecify.annotations.NullMarked;
