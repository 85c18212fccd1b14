/** Commands on users, their rights and their tokens. */
@NullMarked
package dev.quorate.cli.user;

import org.jspecify.annotations.NullMarked;
