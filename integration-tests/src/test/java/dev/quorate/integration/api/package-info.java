/** The gRPC API as stubs and the Java SDK see it. */
@NullMarked
package dev.quorate.integration.api;

import org.jspecify.annotations.NullMarked;
