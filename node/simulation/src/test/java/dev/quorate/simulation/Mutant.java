package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.HintRules;
import dev.quorate.core.replica.PlainWriteRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.topology.RegisterRules;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Plausible mistakes, each a single change, that the checker has to find. Those named A1 to A12 and O1 to O6 break the rule of that
 * number in docs/internals/rules.md.
 */
enum Mutant {
    M1("a node that lost data repeats the sequence numbers of its old boot", () -> new Subject() {
        @Override
        public long boot(Start start) {
            return start.lostData() ? start.last() : start.fresh();
        }
    }),
    M2("a restored image continues with its old boot number", () -> new Subject() {
        @Override
        public long boot(Start start) {
            return start.diskReplaced() && start.last() != 0 ? start.last() : start.fresh();
        }
    }),
    M3(
            "a damaged record counts as absent",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean damageIsAbsence() {
                    return true;
                }
            })),
    M4("two machines use the id of one node", () -> new Subject() {
        @Override
        public NodeId identity(int machine) {
            return new NodeId(machine == 2 ? 1 : machine);
        }
    }),
    M5(
            "a deletion loses the context of what it superseded",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public StoredRecord put(
                        @Nullable StoredRecord local,
                        Key key,
                        CausalContext seen,
                        Dot dot,
                        long hybridTime,
                        Sibling.Content kind,
                        Bytes value,
                        int nowSeconds) {
                    StoredRecord stored = super.put(local, key, seen, dot, hybridTime, kind, value, nowSeconds);
                    return kind == Sibling.Content.TOMBSTONE ? forgetful(stored) : stored;
                }
            })),
    SEEN_NOTHING(
            "an empty context counts as none",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean tellsWhatWasSeen(CausalContext seen) {
                    return !seen.isEmpty();
                }
            })),
    M11(
            "writes are acknowledged before they are durable",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean acknowledgesOnlyDurable() {
                    return false;
                }
            })),
    M12(
            "writes are acknowledged with one copy less than W",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public int acknowledgementsFor(int w) {
                    return Math.max(1, w - 1);
                }
            })),
    M14(
            "a context covers siblings that the answer does not contain",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public CausalContext answerContext(CausalContext effective, Dot dot, int nowSeconds) {
                    return effective.withInterval(dot.actor(), 1, dot.sequence(), nowSeconds);
                }
            })),
    PARTIAL_CONTEXT(
            "the context of an answer that cannot carry all siblings covers those that it leaves out",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public CausalContext partialContext(VersionedObject object, List<Dot> shown) {
                    return readContext(object);
                }
            })),
    M15(
            "of two siblings from one node, only the later is kept",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public VersionedObject merge(VersionedObject a, VersionedObject b) {
                    VersionedObject merged = super.merge(a, b);
                    List<Sibling> kept = new ArrayList<>();
                    for (Sibling sibling : merged.siblings()) {
                        kept.removeIf(earlier ->
                                earlier.dot().actor().equals(sibling.dot().actor()));
                        kept.add(sibling);
                    }
                    return kept.size() == merged.siblingCount() ? merged : VersionedObject.of(merged.context(), kept);
                }
            })),
    M16(
            "a merge of concurrent versions keeps one side",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public VersionedObject merge(VersionedObject a, VersionedObject b) {
                    return switch (relation(a, b)) {
                        case EQUAL, BEFORE, AFTER -> super.merge(a, b);
                        case CONCURRENT -> VersionedObject.of(a.context().union(b.context()), a.siblings());
                    };
                }
            })),
    M17(
            "contexts are pruned to the present siblings",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public StoredRecord put(
                        @Nullable StoredRecord local,
                        Key key,
                        CausalContext seen,
                        Dot dot,
                        long hybridTime,
                        Sibling.Content kind,
                        Bytes value,
                        int nowSeconds) {
                    return forgetful(super.put(local, key, seen, dot, hybridTime, kind, value, nowSeconds));
                }
            })),
    M19(
            "read repair sends the stale values",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public VersionedObject repairOf(VersionedObject merged, VersionedObject stale) {
                    return VersionedObject.of(merged.context(), stale.siblings());
                }
            })),
    M22(
            "a retry is written again with another dot",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean remembersRequests() {
                    return false;
                }
            })),
    M18("a node hashes siblings in an order of its own", () -> new Subject() {
        private int started;

        @Override
        public SafetyRules rules(Metrics metrics) {
            boolean backwards = ++started % 2 == 0;
            return new SafetyRules(
                    SafetyRules.production(metrics, Runnable::run).versions()) {
                @Override
                public ObjectDigest objectDigest(Bytes hashSeed) {
                    return new ObjectDigest(hashSeed) {
                        @Override
                        protected List<Sibling> inOrder(VersionedObject object) {
                            List<Sibling> siblings = new ArrayList<>(object.siblings());
                            if (backwards) {
                                Collections.reverse(siblings);
                            }
                            return siblings;
                        }
                    };
                }
            };
        }
    }),
    M24(
            "a failed sync of the log counts as successful",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean failedCommitIsDurable() {
                    return true;
                }
            })),
    M25(
            "checksums of records are not compared",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public RecordCodec recordCodec() {
                    return new RecordCodec() {
                        @Override
                        protected boolean holds(int storedChecksum, int actualChecksum) {
                            return true;
                        }
                    };
                }
            })),
    M26(
            "of concurrent siblings, only the one with the latest clock is kept",
            () -> versions(new VersionRules(Mutant::conflict) {
                @Override
                public VersionedObject merge(VersionedObject a, VersionedObject b) {
                    VersionedObject merged = super.merge(a, b);
                    if (merged.siblingCount() < 2) {
                        return merged;
                    }
                    Sibling latest = merged.siblings().get(0);
                    for (Sibling sibling : merged.siblings()) {
                        latest = sibling.hybridTime() > latest.hybridTime() ? sibling : latest;
                    }
                    return VersionedObject.of(merged.context(), List.of(latest));
                }
            })),
    I7(
            "stale replicas count as equal",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean isStale(@Nullable VersionedObject theirs, VersionedObject merged) {
                    return false;
                }
            })),
    I16(
            "replicas that are equal are repaired",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean isStale(@Nullable VersionedObject theirs, VersionedObject merged) {
                    return true;
                }
            })),
    A1(
            "the answer to a put has the whole stored context",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public CausalContext answerContext(
                        CausalContext effective, Dot dot, VersionedObject stored, int nowSeconds) {
                    return stored.context();
                }
            })),
    A2("a boot number is used again after every restart", () -> new Subject() {
        @Override
        public long boot(Start start) {
            return start.last() == 0 ? start.fresh() : start.last();
        }
    }),
    A2_UNNOTICED(
            "new dots are not checked for earlier use",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean dotIsFree(StoredRecord local, CausalContext seen, Dot dot) {
                    return true;
                }
            })),
    A3(
            "updates do not wait behind a read that decides an earlier one",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean queuesBehindReadForMerge() {
                    return false;
                }
            })),
    A4(
            "a merge that changes nothing is acknowledged at once",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean noOpWaitsForBarrier() {
                    return false;
                }
            })),
    C_ONE_SOURCE(
            "a single accuser makes a member DOWN",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean declaresDown(int sources, int needed) {
                    return sources >= 1;
                }
            })),
    A7(
            "a node that may have lost acknowledged writes answers reads",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean recoveringAnswersReads() {
                    return true;
                }
            })),
    A11(
            "a retry without a context supersedes what its coordinator holds",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public CausalContext blindContext(
                        Bucket.BlindWrites policy, CausalContext local, boolean retryOfUnknown) {
                    return super.blindContext(policy, local, false);
                }
            })),
    M7(
            "a hint is deleted as soon as it is sent",
            () -> hints(new HintRules() {
                @Override
                public boolean waitsForAcknowledgement() {
                    return false;
                }
            })),
    M13(
            "a fallback counts as an owner in strict operations too",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean usesFallbacks(Mode mode) {
                    return true;
                }

                @Override
                public boolean countsAsOwner(boolean owner) {
                    return true;
                }
            })),
    A8(
            "an acknowledged hint is deleted though its record has changed since",
            () -> hints(new HintRules() {
                @Override
                public boolean delivered(VersionedObject sent, VersionedObject held) {
                    return true;
                }
            })),
    A9(
            "a fallback without room for another hint stores the write without one",
            () -> hints(new HintRules() {
                @Override
                public boolean mayDoWithout(boolean ownsKey) {
                    return true;
                }
            })),
    A10(
            "a fallback stores a record without its hint",
            () -> hints(new HintRules() {
                @Override
                public boolean fallbackStoresHint() {
                    return false;
                }
            })),
    M9("records with hints are deleted after their slot was transferred", Subject::new),
    ADDRESS_FOR_EVER("the ring keeps the first addresses of members", () -> new Subject() {
        @Override
        public RegisterRules registerRules() {
            return new RegisterRules() {
                @Override
                public boolean mayMoveWithDisk(String uuidInRing, String uuid) {
                    return false;
                }
            };
        }
    }),
    ADDRESS_BY_THE_FIRST("only the first voter proposes the new address of a member", () -> new Subject() {
        @Override
        public RegisterRules registerRules() {
            return new RegisterRules() {
                @Override
                public boolean mayProposeAddresses(int votersBefore, int ticks) {
                    return votersBefore == 0;
                }

                @Override
                public boolean waitsForMovedVoters() {
                    return true;
                }
            };
        }
    }),
    U1(
            "a feature is used too early",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public boolean allows(RingState ring, Feature feature) {
                    return true;
                }
            })),
    D3_HALF(
            "half of the owners in a datacenter are a local quorum",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public int localQuorum(int owners) {
                    return Math.max(1, owners / 2);
                }
            })),
    D3_FAR(
            "acknowledgements of other datacenters count for a local quorum",
            () -> rules(versions -> new SafetyRules(versions) {
                @Override
                public int positionsOfLocalQuorum(int near) {
                    return ~0;
                }
            })),
    O1_CARRIED(
            "a carried context counts as the caller's",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
                    return super.isPlain(command, policy) && !command.carried();
                }
            })),
    O1_EMPTY(
            "the context of an absent key makes a write plain",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
                    return super.isPlain(command, policy)
                            || command.seen() != null && command.seen().isEmpty();
                }
            })),
    O2(
            "an owner calls a write alone beside a tombstone that it was not sent",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public boolean ignoresEndedSiblings() {
                    return true;
                }
            })),
    O3(
            "a plain write that was not alone reads one owner",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public int ownersToRead(int owners) {
                    return 1;
                }
            })),
    O4(
            "a plain write whose first copy was replaced is not made again",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public boolean needsRewrite(VersionedObject read, Dot first) {
                    return super.needsRewrite(read, first) && read.dots().contains(first);
                }
            })),
    O5(
            "a plain write fails with its read",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public Result<WriteCommand.WriteAnswer> withoutRewrite(WriteCommand.WriteAnswer first, Failure cause) {
                    return Result.failed(cause);
                }
            })),
    O6(
            "a retry of a plain write replaces what other owners hold",
            () -> plainWrites(new PlainWriteRules() {
                @Override
                public boolean mayRewrite(int attempt) {
                    return true;
                }
            })),
    A12_ALONE("an old owner acknowledges, and later deletes, a change that the next one did not store", Subject::new);

    private interface Rules {
        SafetyRules of(VersionRules versions);
    }

    private final String mistake;
    private final Supplier<Subject> subject;

    Mutant(String mistake, Supplier<Subject> subject) {
        this.mistake = mistake;
        this.subject = subject;
    }

    String mistake() {
        return mistake;
    }

    /** Datacenters and upgrades only for the mistakes that need them, so that the same seeds keep catching the others. */
    Plan plan(long seed) {
        if (name().startsWith("O")) {
            return PlainWritePlans.plan(seed);
        }
        return switch (this) {
            case A12_ALONE -> planWhere(seed, cluster -> !cluster.changes().isEmpty());
            case A7 ->
                planWhere(
                        seed,
                        cluster -> cluster.setup().n() >= 3
                                && cluster.faults().stream().anyMatch(fault -> fault.kind() == Fault.Kind.WIPED_DISK));
            case I7 ->
                planWhere(
                        seed,
                        cluster -> cluster.setup().n() >= 3 && cluster.setup().repair() == Bucket.Repair.BLOCKING);
            case U1, D3_HALF, D3_FAR -> PlanGenerator.plan(seed);
            default -> PlanGenerator.basePlan(seed);
        };
    }

    /** For a mistake that few plans can show. An unsuitable plan gives way to that of a seed far away. */
    private static Plan planWhere(long seed, Predicate<ClusterSpec> suits) {
        return LongStream.iterate(seed, earlier -> earlier + (1L << 32))
                .limit(1000)
                .mapToObj(PlanGenerator::basePlan)
                .filter(plan -> suits.test(plan.first()))
                .findFirst()
                .orElseThrow();
    }

    Subject subject() {
        return subject.get();
    }

    /** Keeps only the part of the context that covers the siblings. */
    private static StoredRecord forgetful(StoredRecord stored) {
        CausalContext kept = CausalContext.EMPTY;
        for (Dot dot : stored.object().dots()) {
            kept = kept.withInterval(dot.actor(), dot.sequence(), dot.sequence(), 0);
        }
        VersionedObject object = VersionedObject.of(kept, stored.object().siblings());
        return new StoredRecord(stored.key(), object, null);
    }

    /** These mistakes must be found by other means than dot conflicts. */
    private static void conflict(Sibling kept, Sibling dropped) {}

    private static Subject rules(Rules mutation) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return mutation.of(
                        SafetyRules.production(metrics, Runnable::run).versions());
            }
        };
    }

    private static Subject plainWrites(PlainWriteRules mutation) {
        return rules(versions -> new SafetyRules(versions) {
            @Override
            public PlainWriteRules plainWrites() {
                return mutation;
            }
        });
    }

    private static Subject hints(HintRules mutation) {
        return rules(versions -> new SafetyRules(versions, mutation));
    }

    private static Subject versions(VersionRules mutation) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(mutation);
            }
        };
    }
}
