/**
 * Brings the data directory of an earlier release into the form that the storage opens, once and before anything else uses it. Only
 * {@code LmdbStorage.open} calls it, so the running node knows no older form. docs/internals/migration.md has the steps and the rules.
 */
@NullMarked
package dev.quorate.server.storage.migration;

import org.jspecify.annotations.NullMarked;
