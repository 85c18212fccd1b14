/**
 * When and where a call is sent, hedged, repeated and given up. It uses only the JDK, and has no threads or clocks, so that the simulation runs the same
 * decisions as the SDK. Begin with {@link dev.quorate.sdk.attempts.Attempts}. Not part of the API.
 */
@NullMarked
package dev.quorate.sdk.attempts;

import org.jspecify.annotations.NullMarked;
