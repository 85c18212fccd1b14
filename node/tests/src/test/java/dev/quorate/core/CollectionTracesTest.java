package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For each rule, a sequence of events that chance hardly ever finds. With the rule the deleted value stays gone; without it, it is back. */
class CollectionTracesTest {
    private enum Trace {
        G1_A_FALLBACK_STILL_HAS_THE_VALUE("G1_ONLY_OWNERS_ARE_ASKED", world -> {
            Bytes context = world.put("v", null);
            world.send(world.d, world.copyFrom(world.a).keptFor(world.b));
            world.delete(context);
            world.collect();
            world.deliverHints();
        }),
        G2_AN_OWNER_LOSES_THE_TOMBSTONE_IN_A_CRASH("G2_ONE_QUESTION", world -> {
            vouchAndCrash(world);
            world.nextRing();
            world.raiseFloor();
        }),
        G3_AN_EMPTY_OWNER_GETS_THE_VALUE_AND_THEN_THE_TOMBSTONE("G3_THE_ANSWERS_MAY_DIFFER", world -> {
            world.cluster.node(world.b).disconnect();
            PeerRequest.Replicate late = putAndDelete(world);
            world.cluster.node(world.b).reconnect();
            world.askFirstQuestion();
            world.send(world.b, late);
            repairLateFromB(world);
        }),
        G4_AN_OWNER_LOSES_THE_TOMBSTONE_AND_GETS_IT_AGAIN("G4_ANY_PROCESS_MAY_ANSWER", world -> {
            vouchAndCrash(world);
            repairLateFromB(world);
        }),
        G5_A_FALLBACK_GETS_THE_VALUE_AND_HANDS_IT_OVER("G5_REMOVALS_ARE_FORGOTTEN", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.askFirstQuestion();
            world.nextRing();
            passThrough(world, world.d, late);
        }),
        G6_A_SUSPENDED_COORDINATOR_REPAIRS("G6_OBJECTS_BELOW_THE_FLOOR_ARE_STORED", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.collect();
            world.send(world.b, late);
        }),
        G7_AN_OWNER_HAS_NOT_HEARD_OF_THE_FLOOR("G7_THE_OWN_FLOOR_IS_ENOUGH", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.askFirstQuestion();
            world.nextRing();
            world.holdHintsAnd(message -> message.request() instanceof PeerRequest.OfTopology);
            world.without(world.b, () -> {
                long version = world.cluster.committedRing().version().packed();
                world.change(edit -> edit.floor(version));
            });
            world.cluster.pass(Duration.ofSeconds(4));
            world.send(world.b, late);
        }),
        G8_AN_OWNER_IS_READ_UNDER_THE_NEXT_RING_BEFORE_IT_ANSWERS(
                "G8_THE_FLOOR_PASSES_ONLY_THE_LEADERS_RING", world -> {
                    Bytes context = world.put("v", null);
                    world.without(world.b, () -> world.delete(context));
                    world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Vouch
                            && message.to().equals(world.b));
                    world.askFirstQuestion();
                    world.nextRing();
                    PeerRequest.Replicate repair = world.copyFrom(world.b);
                    world.send(world.b, world.copyFrom(world.a));
                    world.cluster.releaseAll();
                    world.raiseFloor();
                    world.send(world.c, repair);
                }),
        G9_A_NODE_JOINS_BETWEEN_THE_QUESTIONS("G9_THE_MEMBERS_MAY_CHANGE", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.askFirstQuestion();
            NodeEntry joining = world.cluster.committedRing().node(world.e);
            world.change(edit -> edit.node(joining.with(NodeStatus.NORMAL)));
            passThrough(world, world.e, late);
        }),
        G11_AN_EXPIRED_VALUE_REPLACED_ONE_THAT_STAYS("G11_AN_EXPIRED_VALUE_IS_FORGOTTEN", world -> {
            world.put("v", null);
            world.without(world.b, () -> {
                world.put("w", Duration.ofSeconds(1));
                world.cluster.pass(Duration.ofSeconds(10));
            });
            world.cluster.pass(Duration.ofSeconds(3));
        });

        private final String mistake;
        private final Consumer<LifecycleWorld> events;

        Trace(String mistake, Consumer<LifecycleWorld> events) {
            this.mistake = mistake;
            this.events = events;
        }

        List<String> valuesAfterwards() {
            LifecycleWorld world = new LifecycleWorld(Bucket.DEFAULT_NAME, LifecycleWorld.QUICK);
            events.accept(world);
            return world.values();
        }
    }

    /** Returns a copy of the value that is still on its way. */
    private static PeerRequest.Replicate putAndDelete(LifecycleWorld world) {
        Bytes context = world.put("v", null);
        PeerRequest.Replicate late = world.copyFrom(world.a);
        world.delete(context);
        return late;
    }

    private static void vouchAndCrash(LifecycleWorld world) {
        Bytes context = world.put("v", null);
        world.cluster.node(world.b).storage.holdSyncs();
        world.delete(context);
        world.askFirstQuestion();
        world.cluster.node(world.b).start();
        world.cluster.node(world.b).storage.sync();
    }

    /** A coordinator reads the value from b, which then gets the tombstone. The coordinator repairs after the run. */
    private static void repairLateFromB(LifecycleWorld world) {
        world.nextRing();
        PeerRequest.Replicate repair = world.copyFrom(world.b);
        world.send(world.b, world.copyFrom(world.a));
        world.raiseFloor();
        world.send(world.c, repair);
    }

    /** The same with a fallback, which holds nothing at the second question. */
    private static void passThrough(LifecycleWorld world, NodeId fallback, PeerRequest.Replicate late) {
        world.send(fallback, late.keptFor(world.b));
        PeerRequest.Replicate repair = world.copyFrom(fallback);
        world.deliverHints();
        world.raiseFloor();
        world.send(world.c, repair);
    }

    @ParameterizedTest
    @EnumSource
    void theValueStaysDeleted(Trace trace) {
        assertThat(trace.valuesAfterwards()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theValueIsBackWithoutTheRule(Trace trace) {
        assertThat(Planted.with(trace.mistake, trace::valuesAfterwards)).containsExactly("v");
    }
}
