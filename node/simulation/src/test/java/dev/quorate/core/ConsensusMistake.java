package dev.quorate.core;

import dev.quorate.core.model.Key;
import dev.quorate.core.replica.ConsensusRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import org.jspecify.annotations.Nullable;

/** Plausible mistakes in the rules of consensus.md. {@code ConsensusTracesTest} has a sequence of events for each. */
public enum ConsensusMistake {
    P1_PROMISES_STAY_BEHIND(new ConsensusRules()),
    P2_A_TERM_IS_PROMISED_TWICE(new ConsensusRules() {
        @Override
        public boolean promises(Ballots before, long term) {
            return before.highest() <= term;
        }
    }),
    P2_TWO_OF_FIVE_ARE_A_MAJORITY(new ConsensusRules() {
        @Override
        public int majority(int owners) {
            return Math.min(owners, 2);
        }
    }),
    P3_VOTES_ARE_NOT_SYNCED(new ConsensusRules() {
        @Override
        public boolean waitsForDisk() {
            return false;
        }
    }),
    P3_A_RECOVERING_OWNER_VOTES(new ConsensusRules() {
        @Override
        public boolean mayVote(boolean sameRow, boolean recovering, boolean flipping) {
            return sameRow && !flipping;
        }
    }),
    P3_ANY_ROW_WILL_DO(new ConsensusRules() {
        @Override
        public boolean mayVote(boolean sameRow, boolean recovering, boolean flipping) {
            return !recovering && !flipping;
        }
    }),
    P3_A_FLIPPING_OWNER_VOTES(new ConsensusRules() {
        @Override
        public boolean mayVote(boolean sameRow, boolean recovering, boolean flipping) {
            return sameRow && !recovering;
        }
    }),
    P3_THE_RIGHT_TO_VOTE_IS_CHECKED_ONCE(new ConsensusRules() {
        @Override
        public boolean checksAgain() {
            return false;
        }
    }),
    P4_THE_OWN_VOTE_IS_NOT_NEEDED(new ConsensusRules() {
        @Override
        public boolean acceptsFirst() {
            return false;
        }
    }),
    P4_A_ROUND_OUTLIVES_THE_OWN_RECORD(new ConsensusRules() {
        @Override
        public boolean endsWithOwnRecord() {
            return false;
        }
    }),
    P5_A_TERM_OUTLIVES_THE_OWN_BALLOT(new ConsensusRules() {
        @Override
        public boolean keepsTerm(Ballots own, long lastBallot) {
            return true;
        }
    }),
    P6_READS_NEED_NO_AGREEMENT(new ConsensusRules() {
        @Override
        public boolean confirms(Ballots held, long accepted) {
            return held.accepted() <= accepted;
        }
    }),
    P6_READS_IGNORE_PROMISES(new ConsensusRules() {
        @Override
        public boolean confirms(Ballots held, long accepted) {
            return held.accepted() == accepted;
        }
    }),
    P6_REFUSALS_NEED_NO_ACCEPT(new ConsensusRules() {
        @Override
        public boolean acceptsUnchanged() {
            return false;
        }
    }),
    P6_SCANS_TRUST_A_MAJORITY(new ConsensusRules() {
        @Override
        public int confirmationsForScan(int owners) {
            return majority(owners);
        }
    }),
    P6_SCANS_ONLY_MERGE(new ConsensusRules() {
        @Override
        public int confirmationsForScan(int owners) {
            return 0;
        }
    }),
    P8_THE_LINEAGE_IS_IGNORED(new ConsensusRules() {
        @Override
        public boolean descendsFrom(RegisterState state, long ballot) {
            return false;
        }
    }),
    P8_A_SHORT_LINEAGE_IS_TRUSTED(new ConsensusRules() {
        @Override
        public boolean reachesBackTo(RegisterState state, long ballot) {
            return true;
        }
    }),
    P9_A_RETRY_IS_A_FIRST_ATTEMPT(new ConsensusRules() {
        @Override
        public boolean isInDoubt(int attempt) {
            return false;
        }
    }),
    P10_EXPIRED_VALUES_ARE_ONLY_HIDDEN(new ConsensusRules() {
        @Override
        public boolean writesExpiry() {
            return false;
        }
    }),
    P11_TERMS_IGNORE_THE_FLOOR(new ConsensusRules() {
        @Override
        public long termsAbove(Bucket bucket, long floor) {
            return bucket.firstVersion();
        }
    }),
    P11_TERMS_IGNORE_THE_FIRST_VERSION(new ConsensusRules() {
        @Override
        public long termsAbove(Bucket bucket, long floor) {
            return super.termsAbove(bucket, floor) - bucket.firstVersion();
        }
    }),
    P11_EACH_ROUND_HAS_A_NEW_AS_OF(new ConsensusRules() {
        @Override
        public boolean keepsAsOf() {
            return false;
        }
    }),
    P11_BALLOTS_ABOVE_THE_BASE_ARE_COLLECTED(new ConsensusRules() {
        @Override
        public boolean mayCollect(Ballots held, Bucket bucket, long floor) {
            return true;
        }
    });

    private final ConsensusRules wrong;

    ConsensusMistake(ConsensusRules wrong) {
        this.wrong = wrong;
    }

    public SafetyRules plantedIn(SafetyRules right) {
        return new SafetyRules(this == P1_PROMISES_STAY_BEHIND ? new CopiesWithoutPromises() : right.versions()) {
            @Override
            public ConsensusRules consensus() {
                return wrong;
            }

            @Override
            public boolean rowIsStale(long theirs, long ours) {
                return ConsensusMistake.this != P3_ANY_ROW_WILL_DO && super.rowIsStale(theirs, ours);
            }
        };
    }

    /** Transfers and repairs merge into records this way; votes do not. */
    private static final class CopiesWithoutPromises extends VersionRules {
        CopiesWithoutPromises() {
            super((kept, dropped) -> {});
        }

        @Override
        public StoredRecord merge(@Nullable StoredRecord local, Key key, VersionedObject incoming) {
            long accepted = Ballots.of(incoming).accepted();
            VersionedObject bare = accepted == 0
                    ? Ballots.promise(1)
                    : RegisterState.of(incoming).acceptedAt(accepted);
            return super.merge(local, key, Ballots.areIn(incoming) ? bare : incoming);
        }
    }
}
