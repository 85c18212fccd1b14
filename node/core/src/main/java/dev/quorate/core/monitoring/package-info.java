/** Measurements for operators, on which no decision of a node depends. */
@NullMarked
package dev.quorate.core.monitoring;

import org.jspecify.annotations.NullMarked;
