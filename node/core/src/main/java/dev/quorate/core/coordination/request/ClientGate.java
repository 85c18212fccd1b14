package dev.quorate.core.coordination.request;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.Tombstones;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.ContextToken;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.InvalidContextException;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of clients against buckets and limits, and converts contexts to tokens and back. Confined to the
 * event loop.
 */
public final class ClientGate {
    /** Thrown by the checks and converted to a result in one place, so that each check stays one line. */
    public static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Failure failure;

        public RefusedException(Failure failure) {
            super(failure.toString(), null, false, false);
            this.failure = failure;
        }

        public Failure failure() {
            return failure;
        }
    }

    private final LocalReplica local;
    private final LocalDatacenter datacenter;
    private final Keyspace keyspace;
    private final AnswerSize sizes;
    private final ReplicationConfig config;
    private final ContextToken tokens;
    private final VersionRules versions;
    private final ValueCompression compression;
    private final ExpiryChecks expiries;

    public ClientGate(
            LocalReplica local,
            ContextToken tokens,
            ValueCompression compression,
            AnswerSize sizes,
            LocalDatacenter datacenter) {
        this.local = local;
        this.datacenter = datacenter;
        this.keyspace = local.keyspace();
        this.config = local.config();
        this.tokens = tokens;
        this.versions = local.versions();
        this.compression = compression;
        this.sizes = sizes;
        this.expiries = new ExpiryChecks(local);
    }

    public Bucket bucket(String name) throws RefusedException {
        Bucket bucket = keyspace.bucket(name);
        if (bucket == null) {
            throw new RefusedException(notFound(name));
        }
        return bucket;
    }

    public Failure notFound(String bucketName) {
        return Failure.of(Failure.Kind.BUCKET_NOT_FOUND)
                .with("bucket", bucketName)
                .with("buckets", keyspace.names());
    }

    public Key key(Bucket bucket, Bytes bytes) throws RefusedException {
        if (bytes.isEmpty()) {
            throw new RefusedException(Failure.of(Failure.Kind.KEY_EMPTY));
        }
        if (bytes.length() > Key.MAX_LENGTH) {
            throw new RefusedException(Failure.of(Failure.Kind.KEY_TOO_LARGE)
                    .with("bytes", bytes.length())
                    .with("limit", Key.MAX_LENGTH));
        }
        Key key = new Key(bucket.id(), bytes);
        if (bucket.isGrouped()) {
            grouped(bucket, key, "key");
        }
        return key;
    }

    /**
     * Divides a key of a bucket that has a separator, or the beginning of such a key.
     *
     * @param field of the request, for the error
     */
    public GroupedKey grouped(Bucket bucket, Key key, String field) throws RefusedException {
        GroupedKey grouped = GroupedKey.split(key, bucket.separator());
        if (grouped == null) {
            Bytes separator = bucket.separator();
            throw invalid(
                    field,
                    "in the bucket " + bucket.name()
                            + " it must begin with a partition key of at least one byte and the separator '" + separator
                            + "', as in 'chat7" + separator + "000042'");
        }
        if (grouped.sortKey().length() > GroupedKey.MAX_SHORT_SORT_KEY_LENGTH
                && !local.node().ring().state().allows(Feature.LONG_SORT_KEYS)) {
            throw new RefusedException(Failure.of(Failure.Kind.KEY_TOO_LARGE)
                    .with("part", "sort key")
                    .with("bytes", grouped.sortKey().length())
                    .with("limit", GroupedKey.MAX_SHORT_SORT_KEY_LENGTH)
                    .with(
                            "advice",
                            "Longer ones need level " + Feature.LONG_SORT_KEYS.level()
                                    + ": upgrade all nodes, and run 'kvctl cluster upgrade'"));
        }
        return grouped;
    }

    public GetCommand check(ClientGet get, KeyHash hash, Key key) throws RefusedException {
        Bucket bucket = bucket(get.bucket());
        TypeChecks.check(bucket, get);
        boolean localQuorum =
                get.consistency() == Consistency.LOCAL_QUORUM && get.r().isEmpty();
        int r = quorum("r", get.r(), get.consistency(), bucket.r(), localQuorum ? nearOwners(key, hash) : bucket.n());
        long touchMillis = expiries.lifeMillis("touch", get.touch(), bucket);
        return new GetCommand(
                key,
                r,
                owners("pr", get.pr(), "r", r),
                get.mode() == null ? bucket.readMode() : get.mode(),
                localQuorum,
                touchMillis,
                get.r().isEmpty() ? get.consistency() : null,
                get.blockingRepair());
    }

    public WriteCommand check(ClientWrite write, KeyHash hash, Key key) throws RefusedException {
        Bucket bucket = bucket(write.bucket());
        TypeChecks.check(bucket, write);
        boolean localQuorum =
                write.consistency() == Consistency.LOCAL_QUORUM && write.w().isEmpty();
        Growth.Raise raise = local.ownership().raiseOf(key);
        int n = raise == null ? bucket.n() : raise.after().n();
        int w = quorum(
                "w",
                write.w(),
                write.consistency(),
                raise == null ? bucket.w() : raise.after().w(),
                localQuorum ? nearOwners(key, hash) : n);
        int pw = owners("pw", write.pw(), "w", w);
        Bytes value = write.value();
        int size = key.bytes().length()
                + (write.mutation() instanceof Mutation.SetUpdate update
                        ? update.largestAddedBytes()
                        : write.payloadBytes());
        if (size > config.maxRecordBytes() && value != null) {
            throw new RefusedException(Failure.of(Failure.Kind.VALUE_TOO_LARGE)
                    .with("bytes", size)
                    .with("limit", config.maxRecordBytes()));
        }
        checkRequestId(write.requestId());
        CausalContext seen = open(key, hash, write.contextToken());
        if (write.ifAbsent() && seen != null && !seen.isEmpty()) {
            throw invalid(
                    "if_absent", "it cannot be combined with a context that covers writes: leave out one of them");
        }
        if (write.ifCurrent() && (seen == null || write.ifAbsent())) {
            throw invalid("if_current", "it needs the context of a read, and cannot be combined with if_absent");
        }
        if (write.absentSince() != 0) {
            checkAbsence(write);
        }
        Mode usual = write.backfill() ? Mode.STRICT : bucket.writeMode();
        Mode mode = write.mode() == null ? usual : write.mode();
        if (write.backfill()) {
            checkBackfill(mode == Mode.STRICT && !localQuorum && 2 * w > n);
        }
        ExpiryChecks.CheckedExpiry expiry = expiries.of(write, bucket);
        Sibling.Content kind = value == null ? Sibling.Content.TOMBSTONE : Sibling.Content.VALUE;
        Bytes stored = value == null ? tombstoneValue(write, bucket, size) : value;
        if (value != null && write.mutation() == null && bucket.compresses()) {
            // Compressed here, once: the owner, its log, its disk and its peers all get the same bytes.
            Bytes smaller = compression.compress(bucket.id(), value);
            if (smaller != null) {
                kind = Sibling.Content.COMPRESSED;
                stored = smaller;
            }
        }
        return new WriteCommand(
                key,
                kind,
                stored,
                seen,
                w,
                pw,
                write.ifAbsent(),
                write.returnSiblings(),
                write.requestId(),
                Math.max(1, write.attempt()),
                mode,
                localQuorum,
                write.ifCurrent(),
                expiry.expireAfterSeconds(),
                expiry.expirySeconds(),
                expiry.earlyMillis(),
                expiry.shortens(),
                write.carried(),
                write.mutation(),
                write.w().isEmpty() ? write.consistency() : null,
                window(write, bucket),
                callAgeMillis(write),
                write.backfill(),
                write.absentSince(),
                value != null
                        && write.allowsOversize()
                        && local.node().ring().state().allows(Feature.OVERSIZE_COPIES));
    }

    /** No delete is refused for it. Without it, readers still learn the time of the delete (rules.md A26). */
    private Bytes tombstoneValue(ClientWrite delete, Bucket bucket, int recordBytes) {
        return bucket.type() == BucketType.SIBLINGS
                        && recordBytes <= config.maxRecordBytes()
                        && local.node().ring().state().allows(Feature.TOMBSTONE_VALUES)
                ? delete.tombstoneValue()
                : Bytes.EMPTY;
    }

    private void checkLevel(Feature feature, String subject) throws RefusedException {
        if (!local.node().ring().state().allows(feature)) {
            throw new RefusedException(Failure.of(Failure.Kind.NOT_BUILT)
                    .with(
                            "cause",
                            subject + " needs level " + feature.level()
                                    + ". Nothing was written: upgrade all nodes, and run 'kvctl cluster upgrade'"));
        }
    }

    private void checkAbsence(ClientWrite write) throws RefusedException {
        checkLevel(Feature.ABSENCES, "if_absent_since");
        if (write.absentSince() < 0) {
            throw invalid("if_absent_since", Absence.unknownVersion(write.absentSince()));
        }
        if (!write.ifAbsent()) {
            throw invalid("if_absent_since", "it needs if_absent: set both");
        }
    }

    /** Only the answers of a majority show that the key is absent (rules.md T6). */
    private void checkBackfill(boolean strictMajority) throws RefusedException {
        checkLevel(Feature.BACKFILLS, "A backfill");
        if (!strictMajority) {
            throw invalid("backfill", "it needs a majority of all owners as w, and the mode strict");
        }
    }

    private int callAgeMillis(ClientWrite write) {
        return write.attempt() > 1 && local.node().ring().state().allows(Feature.OFFERS) ? write.callAgeMillis() : 0;
    }

    public static void checkRequestId(Bytes id) throws RefusedException {
        if (id.length() > ClientWrite.MAX_REQUEST_ID) {
            throw new RefusedException(Failure.of(Failure.Kind.REQUEST_INVALID)
                    .with("field", "request_id")
                    .with("bytes", id.length())
                    .with("limit", ClientWrite.MAX_REQUEST_ID));
        }
    }

    private static @Nullable AttemptWindow window(ClientWrite write, Bucket bucket) throws RefusedException {
        AttemptWindow window =
                bucket.type() == BucketType.LATEST || bucket.type() == BucketType.SET ? write.window() : null;
        if (window != null && !window.isValid()) {
            throw invalid(
                    "window",
                    "it is from " + window.afterMillis() + " to " + window.untilMillis()
                            + ": give milliseconds since 1970, with after_millis below until_millis");
        }
        return window;
    }

    public static void checkFilters(Bytes prefix, KeyHash first, KeyHash last) throws RefusedException {
        if (first.compareTo(last) > 0) {
            throw invalid("first_hash", "it is above last_hash");
        }
        if (prefix.length() > Key.MAX_LENGTH) {
            throw invalid("prefix", "it has " + prefix.length() + " bytes, and keys at most " + Key.MAX_LENGTH);
        }
    }

    public static RefusedException invalid(String field, String cause) {
        return new RefusedException(
                Failure.of(Failure.Kind.REQUEST_INVALID).with("field", field).with("cause", cause));
    }

    /**
     * The part of it that fits into an answer. A merge of both sides of a partition, for example, may be larger. If it
     * were refused, the key could never be read again, and its siblings never merged.
     */
    public GetAnswer fitting(Key key, GetAnswer answer) {
        VersionedObject object = answer.object();
        if (object == null || sizes.surelyFits(object.siblingCount())) {
            return answer;
        }
        List<Sibling> shown = new ArrayList<>();
        long bytes = 0;
        for (Sibling sibling : local.lifetimes().shown(object)) {
            bytes += sizes.plain(sibling.kind(), sibling.value(), key);
            if (bytes > config.maxAnswerBytes() && !shown.isEmpty()) {
                return part(object, shown, answer.report());
            }
            shown.add(sibling);
        }
        return answer;
    }

    /** An answer with only these siblings of the object, and a context that covers no others. */
    public GetAnswer part(VersionedObject object, List<Sibling> shown, Report report) {
        List<Dot> dots = shown.stream().map(Sibling::dot).toList();
        return new GetAnswer(VersionedObject.of(versions.partialContext(object, dots), shown), report, true);
    }

    public Result<ClientAnswer> answer(Key key, KeyHash hash, GetAnswer whole) {
        GetAnswer answer = fitting(key, whole);
        VersionedObject object = answer.object();
        if (object == null) {
            // A key that was never written has a context too, an empty one. A client that sends it back must not
            // replace what others have written since.
            Bytes context = tokens.seal(key, hash, CausalContext.EMPTY);
            return Result.of(new ClientAnswer(
                    List.of(),
                    context,
                    answer.report(),
                    false,
                    0,
                    0,
                    0,
                    whole.timeMillis(),
                    whole.absence(),
                    Tombstones.NONE));
        }
        List<Sibling> values = local.lifetimes().shown(key, object);
        if (!PlainValues.restore(values, key, compression)) {
            return Result.failed(Failure.of(Failure.Kind.RECORD_CORRUPT).with("cause", ValueCompression.UNREADABLE));
        }
        // No write to a set uses a context, and that of a thousand items may be too long for a token.
        Bytes context = tokens.seal(
                key, hash, keyspace.typeOf(key) == BucketType.SET ? CausalContext.EMPTY : versions.readContext(object));
        long version = RegisterState.versionIn(object.context());
        Tombstones tombstones = addTombstones(values, key, object);
        return Result.of(new ClientAnswer(
                values,
                context,
                answer.report(),
                answer.partial(),
                version,
                0,
                0,
                whole.timeMillis(),
                null,
                tombstones));
    }

    /** See {@link ShownTombstones#addTo}. */
    private Tombstones addTombstones(List<Sibling> values, Key key, @Nullable VersionedObject object) {
        return object == null || object.siblingCount() == values.size() || keyspace.typeOf(key) != BucketType.SIBLINGS
                ? Tombstones.NONE
                : ShownTombstones.addTo(values, object, config.maxAnswerBytes());
    }

    public Result<ClientAnswer> answer(Key key, KeyHash hash, WriteAnswer answer) {
        VersionedObject object = answer.object();
        List<Sibling> values = object == null ? List.of() : local.lifetimes().shown(key, object);
        // The write is done, so this failure must not be one that means that nothing was written.
        if (!PlainValues.restore(values, key, compression)) {
            return Result.failed(Failure.of(Failure.Kind.QUORUM_NOT_MET).with("cause", ValueCompression.UNREADABLE));
        }
        Tombstones tombstones = addTombstones(values, key, object);
        return Result.of(new ClientAnswer(
                values,
                tokens.seal(key, hash, answer.context()),
                answer.report(),
                false,
                answer.version(),
                answer.number(),
                answer.expiryMillis(),
                answer.expiryMillis() == 0 ? 0 : timeOfAnswer(),
                null,
                tombstones));
    }

    /** Rounded up like an expiry, so that the life that is left never exceeds the TTL. */
    private long timeOfAnswer() {
        return local.lifetimes().nowMillis() + 1;
    }

    private @Nullable CausalContext open(Key key, KeyHash hash, Bytes token) throws RefusedException {
        if (token.isEmpty()) {
            return null;
        }
        try {
            return tokens.open(key, hash, token);
        } catch (InvalidContextException e) {
            throw new RefusedException(Failure.of(Failure.Kind.CONTEXT_INVALID).with("cause", causeOf(e, key)));
        }
    }

    /** A token names its key by the first four bytes of the hash, which the keys of a group share. So only the signature tells those apart. */
    private String causeOf(InvalidContextException invalid, Key key) {
        return invalid.reason() == InvalidContextException.Flaw.BAD_SIGNATURE
                        && keyspace.groupedIds().contains(key.bucketId())
                ? "the context belongs to another key with the same partition key, is not from this cluster, or was modified"
                : String.valueOf(invalid.getMessage());
    }

    /** The number of owners that count for a local quorum. */
    private int nearOwners(Key key, KeyHash hash) throws RefusedException {
        List<NodeId> owners = local.ownership().owners(key, hash);
        int near = datacenter.near(owners).size();
        if (near == 0) {
            throw new RefusedException(
                    Failure.of(Failure.Kind.QUORUM_INVALID)
                            .with("replicas", owners)
                            .with(
                                    "cause",
                                    "none of the key's " + owners.size() + " replicas is in datacenter "
                                            + datacenter.name()
                                            + ". Nothing was done: use quorum, or see whether 'kvctl cluster plan' moves one there"));
        }
        return near;
    }

    public static int quorum(String name, OptionalInt given, Consistency level, int bucketDefault, int n)
            throws RefusedException {
        int value = given.orElse(level.of(n, bucketDefault));
        if (value < 1 || value > n) {
            throw new RefusedException(Failure.of(Failure.Kind.QUORUM_INVALID)
                    .with(name, Integer.toUnsignedString(value))
                    .with("n", n));
        }
        return value;
    }

    private static int owners(String name, OptionalInt given, String ofWhat, int quorum) throws RefusedException {
        int value = given.orElse(0);
        if (value < 0 || value > quorum) {
            throw new RefusedException(Failure.of(Failure.Kind.QUORUM_INVALID)
                    .with(name, Integer.toUnsignedString(value))
                    .with(ofWhat, quorum));
        }
        return value;
    }
}
