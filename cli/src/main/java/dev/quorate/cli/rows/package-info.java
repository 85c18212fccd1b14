/**
 * Reads the sources of an import into rows. Nothing here contacts a cluster.
 *
 * <p>{@code InputFiles} verifies the files before anything is written, and {@code FileSource} reads their rows.
 * {@code RedisSource} reads through a {@code RedisConnection}, whose answers must pass {@code RedisChecks}. The rows
 * then go to the package {@code bulk}, where {@code RowChecks} admits each one. Where a reader is in doubt, a {@code Hazard} stops the import.
 */
@NullMarked
package dev.quorate.cli.rows;

import org.jspecify.annotations.NullMarked;
