/** The conformance suite of the four SDKs, and the Java SDK inside other builds. */
@NullMarked
package dev.quorate.integration.sdk;

import org.jspecify.annotations.NullMarked;
