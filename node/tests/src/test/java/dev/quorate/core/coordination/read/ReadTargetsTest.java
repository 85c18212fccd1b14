package dev.quorate.core.coordination.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The coordinator is n1. */
class ReadTargetsTest {
    private static final Key KEY = new Key(1, Bytes.utf8("k"));

    private final List<NodeId> late = new ArrayList<>();
    private final List<NodeId> down = new ArrayList<>();
    private final List<NodeId> slow = new ArrayList<>();
    private final List<NodeId> far = new ArrayList<>();
    private final ReadTargets.NodeView view = new ReadTargets.NodeView() {
        @Override
        public NodeId self() {
            return new NodeId(1);
        }

        @Override
        public boolean isReachable(NodeId other) {
            return !down.contains(other);
        }

        @Override
        public boolean prefers(NodeId one, NodeId other) {
            return slow.contains(other) && !slow.contains(one);
        }

        @Override
        public List<NodeId> rank(List<NodeId> peers, Key key) {
            return peers.stream().sorted(Comparator.comparing(late::contains)).toList();
        }

        @Override
        public boolean isNear(NodeId other) {
            return !far.contains(other);
        }
    };

    @Test
    void theCoordinatorComesFirstAndThenTheReachableOwnersByPreference() {
        down.addAll(nodes(4));
        ReadTargets targets = new ReadTargets(view, KEY, nodes(3, 4, 2, 1), false);

        assertThat(all(targets)).isEqualTo(nodes(1, 3, 2));
        assertThat(IntStream.range(0, 3).map(targets::position)).containsExactly(3, 0, 2);
    }

    @Test
    void aSlowOwnerIsTheLastOfTheNearOnesOrOfTheFarOnes() {
        far.addAll(nodes(2, 3));
        slow.addAll(nodes(2, 4));

        assertThat(all(new ReadTargets(view, KEY, nodes(2, 3, 4, 5, 1), false))).isEqualTo(nodes(1, 5, 4, 3, 2));
    }

    @Test
    void aLateOwnerComesAfterThoseOfOtherDatacenters() {
        far.addAll(nodes(2));
        late.addAll(nodes(1, 3));

        assertThat(all(new ReadTargets(view, KEY, nodes(3, 2, 1, 4), false))).isEqualTo(nodes(1, 4, 2, 3));
    }

    @Test
    void eachReachableFallbackStandsInForOneOwner() {
        down.addAll(nodes(2, 3, 4));
        ReadTargets targets = new ReadTargets(view, KEY, nodes(1, 2, 3), false);

        assertThat(targets.addFallback(2, nodes(4, 5, 6))).isTrue();
        assertThat(targets.addFallback(1, nodes(4, 5, 6))).isTrue();
        assertThat(targets.addFallback(1, nodes(4, 5, 6))).isFalse();

        assertThat(all(targets)).isEqualTo(nodes(1, 5, 6));
        assertThat(targets.reachableOwners()).isEqualTo(1);
        assertThat(IntStream.range(0, 3).map(targets::position)).containsExactly(0, 2, 1);
        assertThat(IntStream.range(0, 3).filter(targets::isFallback)).containsExactly(1, 2);
    }

    @Test
    void aCoordinatorThatIsNoOwnerIsTheFirstFallback() {
        down.addAll(nodes(2, 3));
        ReadTargets targets = new ReadTargets(view, KEY, nodes(2, 3, 4), false);

        targets.addFallback(0, nodes(5, 1));
        targets.addFallback(1, nodes(1, 5));

        assertThat(all(targets)).isEqualTo(nodes(4, 1, 5));
    }

    @Test
    void onlyALocalQuorumRefusesFarFallbacks() {
        far.addAll(nodes(3));

        assertThat(new ReadTargets(view, KEY, nodes(1, 2), true).addFallback(1, nodes(3)))
                .isFalse();
        assertThat(new ReadTargets(view, KEY, nodes(1, 2), false).addFallback(1, nodes(3)))
                .isTrue();
    }

    @Test
    void eachTargetIsTakenOnce() {
        ReadTargets targets = new ReadTargets(view, KEY, nodes(1, 2, 3), false);

        targets.takeFirst(2);
        assertThat(targets.taken()).isEqualTo(nodes(1, 2));
        assertThat(targets.takeNext()).isEqualTo(2);
        assertThat(targets.hasNext()).isFalse();

        targets.addFallback(1, nodes(4));
        assertThat(targets.hasNext()).isTrue();
        assertThat(targets.node(targets.takeNext())).isEqualTo(new NodeId(4));
    }

    private static List<NodeId> all(ReadTargets targets) {
        return IntStream.range(0, targets.size()).mapToObj(targets::node).toList();
    }

    private static List<NodeId> nodes(int... numbers) {
        return IntStream.of(numbers).mapToObj(NodeId::new).toList();
    }
}
