/**
 * Coordinates a query: fills each page with the keys of one group, in the order of their sort keys, from the merged records of R owners.
 *
 * <p>{@code CheckedQuery} turns the request into a range of sort keys. {@code QueryAttempt} then takes one {@code QueryStep} after the other, until the
 * page is full. A step asks the owners as a get does, and {@code QueryPages} answers on each of them from the table {@code order}. {@code PageMerge}
 * merges their pages, and reads single keys by a get where the bucket promises more than a merge shows (docs/internals/queries.md).
 */
@NullMarked
package dev.quorate.core.coordination.query;

import org.jspecify.annotations.NullMarked;
