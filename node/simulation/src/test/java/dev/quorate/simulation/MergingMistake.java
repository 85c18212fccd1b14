package dev.quorate.simulation;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.LifecycleRules;
import dev.quorate.core.replica.PlainWriteRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.LatestRules;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** One plausible mistake for each rule of the types latest, counter and set. */
public enum MergingMistake {
    T1_A_VALUE_BEATS_A_TOMBSTONE,
    T2_THE_OWN_CLOCK_DECIDES,
    T2_NO_SECOND_WRITE,
    T3_FALLBACKS_COUNT,
    T4_COLLECTED_BEFORE_ITS_TIME,
    N2_OPEN_AFTER_A_RESTART,
    N2_OPEN_AFTER_A_REMOVAL,
    N3_A_DELETE_SUBTRACTS,
    N4_NO_SHARE_IS_CLOSED,
    N4_ONE_QUESTION,
    N4_ONLY_OWNERS_ARE_ASKED,
    N4_NO_LINK_IS_ASKED,
    N4_A_CUT_ABOVE_THE_FLOOR,
    N4_THE_DIGEST_LACKS_DELETED_SHARES,
    N4_A_MERGE_KEEPS_FOLDED_SHARES,
    N4_NOTHING_IS_FOLDED,
    N5_A_SHARE_CHANGES_ITS_EXPIRY,
    N6_NO_INTERVAL_IS_RENEWED,
    N6_YOUNG_INTERVALS_ARE_PRUNED;

    /** Production's rules with this one mistake. */
    public SafetyRules rules() {
        LifecycleRules lifecycle = new WrongLifecycle();
        return new SafetyRules(
                new VersionRules((kept, dropped) -> {}, new WrongLatest(), new WrongCounters(), new WrongSets())) {
            @Override
            public LifecycleRules lifecycle() {
                return lifecycle;
            }

            @Override
            public PlainWriteRules plainWrites() {
                return new PlainWriteRules() {
                    @Override
                    public boolean needsRewrite(VersionedObject read, Dot first) {
                        return !(is(T2_NO_SECOND_WRITE) && read.latest() != null) && super.needsRewrite(read, first);
                    }
                };
            }

            @Override
            public boolean usesFallbacks(Mode mode) {
                return is(T3_FALLBACKS_COUNT) || super.usesFallbacks(mode);
            }
        };
    }

    Subject subject() {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return MergingMistake.this.rules();
            }
        };
    }

    private boolean is(MergingMistake mistake) {
        return this == mistake;
    }

    private final class WrongLatest extends LatestRules {
        @Override
        protected boolean beats(Sibling a, Sibling b) {
            return is(T1_A_VALUE_BEATS_A_TOMBSTONE) && a.isValue() != b.isValue() ? a.isValue() : super.beats(a, b);
        }

        @Override
        public long timeOfWrite(StoredRecord held, CausalContext seen, long hybridNow) {
            return is(T2_THE_OWN_CLOCK_DECIDES) ? hybridNow : super.timeOfWrite(held, seen, hybridNow);
        }

        @Override
        public int endSeconds(int valueEndSeconds, int writtenSeconds) {
            return is(T4_COLLECTED_BEFORE_ITS_TIME)
                    ? valueEndSeconds
                    : super.endSeconds(valueEndSeconds, writtenSeconds);
        }
    }

    private final class WrongCounters extends CounterRules {
        @Override
        public Tally.Share openShare(CounterState state, StoredRecord.OwnInterval own, Actor self) {
            if (is(N2_OPEN_AFTER_A_REMOVAL) && own == null) {
                return state.added().shares().stream()
                        .filter(share -> share.name().actor().equals(self))
                        .findFirst()
                        .orElse(null);
            }
            boolean anyBoot = is(N2_OPEN_AFTER_A_RESTART) && own != null;
            return super.openShare(state, own, anyBoot ? new Actor(self.cluster(), self.node(), own.boot()) : self);
        }

        @Override
        protected CounterState delete(CounterState state, CounterWrite write) {
            if (!is(N3_A_DELETE_SUBTRACTS)) {
                return super.delete(state, write);
            }
            List<Tally.Share> shares = new ArrayList<>(state.added().shares());
            shares.add(new Tally.Share(write.dot(), 1, -state.value(), write.epoch(), Sibling.NO_EXPIRY));
            shares.sort(Comparator.comparing(Tally.Share::name));
            return new CounterState(new Tally(shares, state.added().sums()), state.deleted());
        }

        @Override
        public boolean closesShare(boolean secondQuestion) {
            return is(N4_ONE_QUESTION) || !is(N4_NO_SHARE_IS_CLOSED) && super.closesShare(secondQuestion);
        }

        @Override
        public long allowedCut(long wanted, long floor) {
            return is(N4_A_CUT_ABOVE_THE_FLOOR) ? floor + 8 : super.allowedCut(wanted, floor);
        }

        @Override
        public CounterState below(CounterState state, Tally.Cut cut) {
            return super.below(
                    is(N4_THE_DIGEST_LACKS_DELETED_SHARES) ? new CounterState(state.added(), Tally.EMPTY) : state, cut);
        }

        @Override
        protected Tally withoutFolded(Tally tally) {
            return is(N4_A_MERGE_KEEPS_FOLDED_SHARES) ? tally : super.withoutFolded(tally);
        }

        @Override
        public long wantedCut(VersionedObject object, int cluster, int mostUnfolded) {
            return is(N4_NOTHING_IS_FOLDED) ? 0 : super.wantedCut(object, cluster, mostUnfolded);
        }

        @Override
        protected boolean mayContinue(Tally.Share open, int expirySeconds) {
            return is(N5_A_SHARE_CHANGES_ITS_EXPIRY) || super.mayContinue(open, expirySeconds);
        }
    }

    private final class WrongSets extends SetRules {
        @Override
        protected CausalContext renewed(CausalContext context, Dot superseded, int nowSeconds) {
            return is(N6_NO_INTERVAL_IS_RENEWED) ? context : super.renewed(context, superseded, nowSeconds);
        }

        @Override
        protected boolean mayPrune(int ageSeconds) {
            return is(N6_YOUNG_INTERVALS_ARE_PRUNED) || super.mayPrune(ageSeconds);
        }
    }

    private final class WrongLifecycle extends LifecycleRules {
        @Override
        public boolean asksTwice() {
            return !is(N4_ONE_QUESTION);
        }

        @Override
        public List<NodeId> witnesses(SlotTable table, KeyHash hash) {
            return is(N4_ONLY_OWNERS_ARE_ASKED)
                    ? table.owners(hash.slot(table.log2Slots()))
                    : super.witnesses(table, hash);
        }

        @Override
        public List<Integer> linksToAsk(List<Integer> links) {
            return is(N4_NO_LINK_IS_ASKED) ? List.of() : links;
        }
    }
}
