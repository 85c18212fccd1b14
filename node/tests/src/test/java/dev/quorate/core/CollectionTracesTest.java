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
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ReplicaTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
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
        }),
        G12_A_FALLBACK_HAS_NOTHING_BUT_THE_VALUE(
                "G12_THE_FIRST_RECORD_IS_OVERLOOKED", G1_A_FALLBACK_STILL_HAS_THE_VALUE.events),
        G12_A_FALLBACK_GETS_THE_VALUE_AFTER_ITS_SCAN(
                "G12_A_LEAF_STAYS_EMPTY", CollectionTracesTest::keepLateValueInFallback),
        G12_A_FALLBACK_GETS_THE_VALUE_AND_KEEPS_IT(
                "G12_ONLY_THE_FIRST_LOOK_AT_A_SPAN_COUNTS", CollectionTracesTest::keepLateValueInFallback),
        G12_A_FALLBACK_IS_EMPTY_AGAIN(
                "G12_REMOVALS_IN_A_SPAN_ARE_FORGOTTEN", G5_A_FALLBACK_GETS_THE_VALUE_AND_HANDS_IT_OVER.events),
        G12_A_FALLBACK_LOSES_THE_VALUE_IN_A_CRASH(
                "G12_ANY_PROCESS_MAY_ANSWER_FOR_A_SPAN",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    d.storage.holdSyncs();
                    readFromD.run();
                    d.start();
                    d.storage.sync();
                })),
        G12_A_FALLBACK_HAS_NOT_HEARD_OF_THE_FLOOR("G12_THE_FLOOR_OF_AN_EMPTY_MEMBER_DOES_NOT_COUNT", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.askFirstQuestion();
            world.nextRing();
            world.holdHintsAnd(message -> message.request() instanceof PeerRequest.OfTopology);
            world.without(world.d, () -> {
                long version = world.cluster.committedRing().version().packed();
                world.change(edit -> edit.floor(version));
            });
            world.cluster.pass(Duration.ofSeconds(4));
            world.send(world.d, late.keptFor(world.b));
            world.deliverHints();
        }),
        G13_A_FALLBACK_HANDS_THE_VALUE_OVER_AND_RESTARTS(
                "G13_THE_NOTE_LISTS_NO_REMOVALS",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    readFromD.run();
                    world.deliverHints();
                    d.stop();
                    d.start();
                })),
        G13_A_FALLBACK_REMOVES_THE_VALUE_WHILE_IT_STOPS(
                "G13_THE_NOTE_OUTLASTS_A_REMOVAL",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    readFromD.run();
                    d.disconnect();
                    d.core().shard().collector().stop();
                    removeRecord(world, d.id);
                    d.start();
                })),
        G13_A_FALLBACK_RESTARTS_AND_HANDS_THE_VALUE_OVER("G13_THE_COUNT_OF_THE_FORMER_PROCESS_APPLIES", world -> {
            world.put("earlier", null);
            world.send(world.d, world.copyFrom(world.a).keptFor(world.b));
            removeRecord(world, world.d);
            afterFirstQuestion(world, (d, readFromD) -> {
                d.stop();
                d.start();
                readFromD.run();
                removeRecord(world, d.id);
            });
        }),
        G14_A_FALLBACK_CRASHES_AND_THEN_RESTARTS(
                "G14_THE_NOTE_OF_ANY_PROCESS_COUNTS",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    readFromD.run();
                    removeRecord(world, d.id);
                    d.start();
                    d.stop();
                    d.start();
                })),
        G14_A_FALLBACK_CRASHES_AND_FINDS_AN_OLDER_IDENTITY(
                "G14_THE_NOTE_STAYS",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    d.stop();
                    d.start();
                    readFromD.run();
                    removeRecord(world, d.id);
                    d.startAs(d.startNo());
                })),
        G14_THE_TABLES_OF_A_STOPPED_FALLBACK_ARE_RESTORED(
                "G14_ANY_LATER_START_TAKES_THE_NOTE",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    d.stop();
                    Runnable restore = d.storage.snapshot();
                    d.start();
                    readFromD.run();
                    d.crash();
                    restore.run();
                    d.start();
                })),
        G15_THE_WHOLE_DISK_OF_A_STOPPED_FALLBACK_IS_RESTORED(
                "G15_AN_OLDER_COPY_TRUSTS_ITS_NOTE",
                world -> afterFirstQuestion(world, (d, readFromD) -> {
                    d.stop();
                    Runnable restore = d.storage.imageOfDisk();
                    d.start();
                    readFromD.run();
                    d.crash();
                    restore.run();
                    d.startAs(d.startNo());
                    // As the operator's file "recover" does, or a peer that remembers a longer log.
                    var unused = d.core().shard().recoverOldCopy();
                })),
        G18_AN_OUTSIDER_IS_EMPTY_AGAIN(
                "G18_THE_SECOND_POLL_OMITS_THE_FIRST_MOMENT", G5_A_FALLBACK_GETS_THE_VALUE_AND_HANDS_IT_OVER.events),
        G19_A_FALLBACK_WITH_THE_VALUE_ANSWERS_NO_POLL("G19_A_SILENT_MEMBER_IS_AN_OUTSIDER", world -> {
            Bytes context = world.put("v", null);
            world.send(world.d, world.copyFrom(world.a).keptFor(world.b));
            world.delete(context);
            world.holdHintsAnd(message -> message.request() instanceof PeerRequest.VouchForSpans);
            world.letPollExpire();
            world.collect();
            world.cluster.pass(LifecycleWorld.QUICK.maxWaitForMember());
            world.deliverHints();
        }),
        G20_AN_OUTSIDER_GETS_THE_VALUE_AFTER_THE_FIRST_POLL(
                "G20_THE_FIRST_POLL_IS_USED_TWICE", CollectionTracesTest::keepLateValueInFallback),
        G21_A_FALLBACK_PASSES_THE_VALUE_ON_BEFORE_IT_ANSWERS_THE_FIRST_POLL("G21_A_LATE_ANSWER_COUNTS", world -> {
            PeerRequest.Replicate late = putAndDelete(world);
            world.holdHintsAnd(message -> message.request() instanceof PeerRequest.VouchForSpans);
            world.letPollExpire();
            world.nextRing();
            world.send(world.d, late.keptFor(world.b));
            PeerRequest.Replicate repair = world.copyFrom(world.d);
            removeRecord(world, world.d);
            world.cluster.releaseAll();
            world.raiseFloor();
            world.send(world.c, repair);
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

    private static void keepLateValueInFallback(LifecycleWorld world) {
        PeerRequest.Replicate late = putAndDelete(world);
        world.askFirstQuestion();
        world.send(world.d, late.keptFor(world.b));
        world.nextRing();
        world.raiseFloor();
        world.deliverHints();
    }

    /**
     * The events receive the fallback, and a step in which it stores the late value and is read under the next ring. They leave it without the value. Its
     * reader repairs after the run.
     */
    private static void afterFirstQuestion(LifecycleWorld world, BiConsumer<ManualCluster.Node, Runnable> events) {
        PeerRequest.Replicate late = putAndDelete(world);
        world.askFirstQuestion();
        world.nextRing();
        List<PeerRequest.Replicate> repairs = new ArrayList<>();
        events.accept(world.cluster.node(world.d), () -> {
            world.send(world.d, late.keptFor(world.b));
            repairs.add(world.copyFrom(world.d));
        });
        world.raiseFloor();
        world.send(world.c, repairs.get(0));
    }

    /** As the delivery of its last hint does. */
    private static void removeRecord(LifecycleWorld world, NodeId node) {
        ReplicaTable records = world.replica(node).records();
        records.update(world.hash(), lookup -> {
            var unused = records.remove(world.hash(), ((Lookup.Found) lookup).record());
        });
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
