package dev.quorate.core.founding;

/** The decisions on which the safety of founding rests; see {@code SafetyRules} for why they stand together. Production uses them as they are here. */
public class FoundingRules {
    /** Whether a seed refuses ballots below the one that it has promised (rules.md F1). */
    public boolean keepsPromises() {
        return true;
    }

    /** Whether a founder completes a charter that a seed has accepted, and does not draw its own (F2). */
    public boolean completesWhatItFinds() {
        return true;
    }

    /** How many seeds have to agree (F3). A majority is too few: seeds that lost their disks look like new ones. */
    public int needed(int seeds) {
        return seeds;
    }

    /** Whether a promise is on disk before the seed answers (F4). */
    public boolean storesPromises() {
        return true;
    }
}
