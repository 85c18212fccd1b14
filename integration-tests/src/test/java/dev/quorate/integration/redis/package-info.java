/** The gateway with real Redis clients and libraries. */
@NullMarked
package dev.quorate.integration.redis;

import org.jspecify.annotations.NullMarked;
