package dev.quorate.simulation.check;

import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import java.util.List;

/** Y4: no row of any ring has two positions that are vacant or being restored. Only plans without an operator's replacements can demand that. */
final class VacancyWitness {
    private VacancyWitness() {}

    static void check(RingState ring, Findings findings) {
        for (int slot = 0; slot < ring.table().slots(); slot++) {
            List<Move> moves = ring.movesOf(slot);
            long lacking = ring.table().owners(slot).stream()
                    .filter(owner -> ring.isVacant(owner)
                            || moves.stream()
                                    .anyMatch(move -> move.kind() == Move.MoveKind.RECOVER
                                            && move.to().equals(owner)))
                    .count();
            if (lacking > 1) {
                findings.violated("Y4", "", lacking + " owners of slot " + slot + " lack its data in " + ring);
                return;
            }
        }
    }
}
