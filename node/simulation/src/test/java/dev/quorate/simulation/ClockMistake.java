package dev.quorate.simulation;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.ClockRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.VersionRules;
import dev.quorate.simulation.world.Subject;
import java.util.List;

/** Plausible mistakes in the rules of docs/internals/clocks.md. */
public enum ClockMistake {
    Z1_EACH_NODE_GOES_BY_ITS_OWN_CLOCK,
    Z1_ONE_CLOCK_MOVES_THE_TIME,
    Z2_A_STARTING_NODE_TRUSTS_ITS_CLOCK,
    Z4_THE_HYBRID_CLOCK_STAYS_AHEAD,
    Z5_CURSORS_STAY_VALID,
    Z5_AN_EXPIRY_IS_LOGGED_ONLY_ONCE;

    public Subject subject() {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return with(super.rules(metrics).versions());
            }
        };
    }

    public SafetyRules with(VersionRules versions) {
        ClockRules planted = new PlantedClockRules(this);
        return new SafetyRules(versions) {
            @Override
            public ClockRules clocks() {
                return planted;
            }
        };
    }

    private static final class PlantedClockRules extends ClockRules {
        private final ClockMistake mistake;

        PlantedClockRules(ClockMistake mistake) {
            this.mistake = mistake;
        }

        @Override
        public List<NodeId> electorate(NodeId self, List<NodeId> members) {
            return mistake == Z1_EACH_NODE_GOES_BY_ITS_OWN_CLOCK ? List.of(self) : members;
        }

        @Override
        public int clocksNeeded(int electorate) {
            return mistake == Z1_ONE_CLOCK_MOVES_THE_TIME ? 1 : super.clocksNeeded(electorate);
        }

        @Override
        public boolean asksAtStart() {
            return mistake != Z2_A_STARTING_NODE_TRUSTS_ITS_CLOCK;
        }

        @Override
        public boolean windsBack() {
            return mistake != Z4_THE_HYBRID_CLOCK_STAYS_AHEAD;
        }

        @Override
        public boolean restartsFeeds() {
            return mistake != Z5_CURSORS_STAY_VALID;
        }

        @Override
        public boolean logsExpiriesAgain() {
            return mistake != Z5_AN_EXPIRY_IS_LOGGED_ONLY_ONCE;
        }
    }
}
