/** The user's programs that kvctl runs: what they inherit, which signals they get, and how they end. */
@NullMarked
package dev.quorate.cli.program;

import org.jspecify.annotations.NullMarked;
