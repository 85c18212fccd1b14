/**
 * The place outside the machines where snapshots are kept (docs/internals/snapshot-store.md).
 *
 * <p>An {@code ObjectStore} is a folder or S3. A job uses it through a {@code StoreSession}, which paces, counts and cancels. {@code Retention} decides which
 * {@code Series} a snapshot joins, and which ones go. The contents of the files are messages, so {@code grpc/snapshot} reads and writes those.
 */
@NullMarked
package dev.quorate.server.store;

import org.jspecify.annotations.NullMarked;
