/** Who calls, what each call needs, and the audit log. The rights themselves are values of core. */
@NullMarked
package dev.quorate.server.access;

import org.jspecify.annotations.NullMarked;
