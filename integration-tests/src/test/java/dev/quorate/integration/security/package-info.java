/** TLS, authorities and users. */
@NullMarked
package dev.quorate.integration.security;

import org.jspecify.annotations.NullMarked;
