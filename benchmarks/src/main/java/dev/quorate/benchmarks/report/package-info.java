/** Turns figures into text, tables and SVG pictures, and compares a result with a saved one. Nothing here measures. */
@NullMarked
package dev.quorate.benchmarks.report;

import org.jspecify.annotations.NullMarked;
