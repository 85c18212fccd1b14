/** Commands for links between clusters. */
@NullMarked
package dev.quorate.cli.link;

import org.jspecify.annotations.NullMarked;
