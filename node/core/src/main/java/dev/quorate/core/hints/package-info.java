/**
 * Hinted handoff: delivers hints when their owners are back, at a rate that the owner allows.
 *
 * <p>A hint takes this path:
 *
 * <ol>
 *   <li>{@code HintKeeper} adds it to the key's record, on a fallback or on the coordinator. {@code HintTable} indexes
 *       it by the owner that missed the write.
 *   <li>When that owner is back, {@code HintDelivery} starts a {@code HintPass} over its hints. The owner's
 *       {@code HintIntake} sets the pace.
 *   <li>{@code HintPass.delivered} deletes the hint once the owner has acknowledged the record.
 * </ol>
 */
@NullMarked
package dev.quorate.core.hints;

import org.jspecify.annotations.NullMarked;
