package dev.quorate.cli.connect;

import com.google.rpc.ErrorInfo;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.transport.StatusCodes;
import dev.quorate.sdk.transport.StatusTexts;
import dev.quorate.sdk.transport.TlsFailure;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a call to one node failed: the step, the cause, and what to do. gRPC alone reports "UNAVAILABLE: io exception" for a dozen different causes.
 */
final class RpcFailure extends Exception {
    private static final long serialVersionUID = 1L;

    /** How gRPC begins to describe an answer that is not gRPC. The headers and the whole page follow. */
    private static final Pattern HTTP_STATUS = Pattern.compile("HTTP status code (\\d+)");

    private final Endpoint endpoint;
    private final ExitCode exitCode;
    private final boolean nothingDone;
    private final @Nullable String nextStep;
    /** Whether the node has refused the request before it did anything. */
    private boolean refused;

    private boolean ofAnotherCluster;
    private boolean withoutTls;
    private @Nullable String reason;

    private RpcFailure(
            Endpoint endpoint,
            ExitCode exitCode,
            boolean nothingDone,
            String what,
            @Nullable String nextStep,
            @Nullable Throwable cause) {
        super(what, cause);
        this.endpoint = endpoint;
        this.exitCode = exitCode;
        this.nothingDone = nothingDone;
        this.nextStep = nextStep;
    }

    /** Whether the request can go to another node, because this one has certainly done nothing. */
    boolean nothingDone() {
        return nothingDone;
    }

    ExitCode exitCode() {
        return exitCode;
    }

    /** Whether a node of the expected cluster has answered, so that there is no need to wait for others. */
    boolean answered() {
        return exitCode != ExitCode.CANNOT_CONNECT && !ofAnotherCluster;
    }

    boolean ofAnotherCluster() {
        return ofAnotherCluster;
    }

    /** Whether the node has answered a TLS handshake in plaintext. */
    boolean withoutTls() {
        return withoutTls;
    }

    private String line() {
        return endpoint + ": " + getMessage();
    }

    static RpcFailure connectionNotAnswered(Endpoint endpoint, String patience) {
        return notConnected(
                endpoint,
                "connect: no answer within " + patience
                        + " (a paused or hanging process, or a firewall that drops packets)",
                null,
                null);
    }

    static RpcFailure nameNotResolved(Endpoint endpoint, String patience) {
        return notConnected(
                endpoint,
                "connect: the name " + endpoint.host() + " was not resolved within " + patience,
                "use an IP address, or check the DNS settings of this machine",
                null);
    }

    /** @param cluster that answers, in words */
    static RpcFailure anotherCluster(Endpoint endpoint, String cluster) {
        RpcFailure failure = new RpcFailure(
                endpoint,
                ExitCode.PRECONDITION,
                true,
                cluster + " answers there, not the cluster of this folder. The request was not sent",
                "start this folder's cluster with 'kvctl dev up', which replaces ports that are taken; or name other"
                        + " nodes with -e HOST:PORT",
                null);
        failure.ofAnotherCluster = true;
        return failure;
    }

    /** A process answers that does not identify itself. */
    static RpcFailure unidentified(Endpoint endpoint, CommandFailure why) {
        RpcFailure failure = notConnected(
                endpoint,
                "the process that answers there is not known as a node of this folder's cluster, and does not name its"
                        + " cluster (" + why.text() + "). The request was not sent",
                "start this folder's cluster with 'kvctl dev up', which replaces ports that are taken",
                why);
        failure.reason = why.hasReason(CommandFailure.TLS_REQUIRED) ? CommandFailure.TLS_REQUIRED : null;
        return failure;
    }

    /** @param connected whether the connection was open when the call began */
    static RpcFailure of(
            Endpoint endpoint, StatusRuntimeException e, Duration timeout, boolean connected, Effect effect) {
        ErrorInfo info = errorInfo(e);
        return info == null
                ? fromTransport(endpoint, e, timeout, connected, effect)
                : fromNode(endpoint, e, info, effect);
    }

    /** For an error with a reason, which the node has sent. */
    private static RpcFailure fromNode(Endpoint endpoint, StatusRuntimeException e, ErrorInfo info, Effect effect) {
        Status status = e.getStatus();
        String reason = info.getReason();
        boolean nothingDone = switch (reason) {
            case "NODE_STARTING", "NODE_DRAINING", "NOT_ENOUGH_REPLICAS_ALIVE", "CLUSTER_MISMATCH" -> true;
            default -> false;
        };
        RpcFailure failure = new RpcFailure(
                endpoint,
                reason.equals("OUTCOME_UNKNOWN") ? ExitCode.DEADLINE : exitCode(status.getCode()),
                nothingDone,
                description(status) + " [" + reason + "]",
                nextStep(info, effect),
                e);
        failure.reason = reason;
        failure.refused = refused(status.getCode());
        failure.ofAnotherCluster = reason.equals("CLUSTER_MISMATCH");
        return failure;
    }

    /** Nodes answer with these codes before they do anything. With other codes, this depends on the reason or is unknown. */
    private static boolean refused(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    ALREADY_EXISTS,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    UNIMPLEMENTED -> true;
            default -> false;
        };
    }

    private static @Nullable String nextStep(ErrorInfo info, Effect effect) {
        return switch (info.getReason()) {
            case "QUORUM_NOT_MET" ->
                effect == Effect.WRITES
                        ? "the write is not rolled back: " + Advice.READ_FIRST + Advice.fewerReplicas("--w")
                        : "find the missing nodes with 'kvctl cluster status'" + Advice.fewerReplicas("--r");
            case "NOT_ENOUGH_REPLICAS_ALIVE" ->
                (effect == Effect.WRITES ? "nothing was written; " : "")
                        + "find the missing nodes with 'kvctl cluster status'" + Advice.fewerReplicas("-c one");
            case "WRONG_BUCKET_TYPE" -> "list the buckets and their types with 'kvctl bucket ls'";
            case "OUTCOME_UNKNOWN", "INTERNAL" -> doubt(effect);
            // A full set or counter has a cause, which says what to do.
            case "TOO_MANY_SIBLINGS" ->
                info.containsMetadata("cause") ? null : "merge them first: kvctl key resolve KEY --value MERGED";
            case "CONTEXT_INVALID" -> "use a context of this key: kvctl get KEY --context-only";
            case "CONTEXT_REQUIRED" -> "read first: kvctl get KEY --context-only, then put with --context";
            case "BUCKET_NOT_FOUND" ->
                "list the buckets with 'kvctl bucket ls', or add one with 'kvctl bucket create NAME'";
            case "INDEX_NOT_FOUND" -> "list the indexes with 'kvctl index ls', or add one with 'kvctl index create'";
            case "INDEX_NOT_READY" -> "see how far its build is: kvctl index ls";
            case "OVERLOADED" -> "try again after a moment";
            case "STORAGE_FULL" -> "free or add disk space on that node. Reads and deletes still work";
            case "DEADLINE" -> effect == Effect.READS ? "allow more time with --timeout" : doubt(effect);
            case "PLAN_STALE" -> "look at the plan as it is now: kvctl cluster plan; then commit it";
            case "VOTERS_UNAVAILABLE" ->
                "reads and writes still work. Find the missing voters with 'kvctl cluster status'. The change may still"
                        + " take effect: 'kvctl cluster plan' shows what is staged. If a majority of the voters is lost"
                        + " for good, see 'kvctl cluster recover --help'";
            case "TOKEN_UNKNOWN" ->
                "give a user's token in KVCTL_TOKEN or with --token-file; 'kvctl user token NAME' creates one";
            case "NODE_NOT_FOUND" -> "list the nodes: kvctl cluster status";
            case "CLUSTER_MISMATCH" -> "find the present address of that node: kvctl cluster status";
            default -> null;
        };
    }

    /** What to do if it is unknown whether the request was applied; null if that does not matter. */
    private static @Nullable String doubt(Effect effect) {
        return switch (effect) {
            case READS -> null;
            case WRITES -> "the write may or may not have been applied: " + Advice.READ_FIRST;
            case CHANGES ->
                "the change may or may not have been made: 'kvctl cluster plan' shows what is staged, 'kvctl cluster"
                        + " ring' what is in effect";
        };
    }

    /** For an error of the transport, without an answer from the node. */
    private static RpcFailure fromTransport(
            Endpoint endpoint, StatusRuntimeException e, Duration timeout, boolean connected, Effect effect) {
        Status status = e.getStatus();
        String doubt = doubt(effect);
        TlsFailure tls = TlsFailure.of(status);
        // Other errors of TLS can also break a connection on which the request has travelled.
        if (tls != null && (!connected || tls.kind() != TlsFailure.Kind.REFUSED)) {
            return handshake(endpoint, tls, e);
        }
        Matcher http = HTTP_STATUS.matcher(description(status));
        if (http.lookingAt()) {
            // A proxy may have passed the request on before it failed.
            return new RpcFailure(
                    endpoint,
                    exitCode(status.getCode()),
                    doubt == null,
                    "a proxy or web server answered with HTTP status " + http.group(1) + " in place of a node",
                    (doubt == null ? "" : doubt + "; ")
                            + "see the proxy's log, and check that it reaches the nodes with gRPC and TLS 1.3",
                    e);
        }
        return switch (StatusCodes.of(status)) {
            case UNAVAILABLE, INTERNAL -> unavailable(endpoint, e, connected, doubt);
            case DEADLINE_EXCEEDED ->
                new RpcFailure(
                        endpoint,
                        ExitCode.DEADLINE,
                        false,
                        "connected, but no answer within " + DurationConverter.text(timeout),
                        doubt == null ? "allow more time with --timeout, or try another node with -e" : doubt,
                        e);
            case UNIMPLEMENTED ->
                new RpcFailure(
                        endpoint,
                        ExitCode.FAILURE,
                        false,
                        "a gRPC server answers there, but not with this service (" + description(status) + ")",
                        "check the port: clients use 7400 by default, peers 7401, administration 7402",
                        e);
            default ->
                new RpcFailure(
                        endpoint,
                        exitCode(status.getCode()),
                        false,
                        status.getCode() + ": " + description(status),
                        doubt,
                        e);
        };
    }

    private static RpcFailure handshake(Endpoint endpoint, TlsFailure tls, StatusRuntimeException e) {
        String nextStep = switch (tls.kind()) {
            case TLS_REQUIRED ->
                "name the cluster's CA with --ca FILE or KVCTL_CA; on a node, sudo lets kvctl read "
                        + Credentials.DEFAULT_CA;
            case NODE_WITHOUT_TLS ->
                "accept plaintext with --ca none, and no token or certificate; or give the node a tls setting";
            case NODE_CERTIFICATE ->
                "check that --ca is this cluster's CA, and use an address that the node advertises";
            case REFUSED ->
                "check that --ca and --certificate belong to this cluster, and that this machine's clock is right; the node's log has the cause";
        };
        RpcFailure failure = notConnected(endpoint, "connect: " + tls.text(), nextStep, e);
        failure.withoutTls = tls.kind() == TlsFailure.Kind.NODE_WITHOUT_TLS;
        failure.reason = tls.kind() == TlsFailure.Kind.TLS_REQUIRED ? CommandFailure.TLS_REQUIRED : null;
        return failure;
    }

    /** Also for INTERNAL, which gRPC reports if the server speaks another protocol. */
    private static RpcFailure unavailable(
            Endpoint endpoint, StatusRuntimeException e, boolean connected, @Nullable String doubt) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof ConnectException) {
                String why = message.toLowerCase(Locale.ROOT).contains("refused")
                        ? "connection refused (nothing listens there)"
                        : message;
                return notConnected(endpoint, "connect: " + why, null, e);
            }
            if (cause instanceof UnknownHostException) {
                return notConnected(endpoint, "connect: unknown host " + endpoint.host(), null, e);
            }
            // The first bytes from a server of another kind, as Netty quotes them: the start of "HTTP/1.1".
            if (message.contains("Hex dump") && message.contains("48545450")) {
                return notConnected(endpoint, "connect: the server speaks HTTP/1, not gRPC", "check the port", e);
            }
        }
        if (!connected) {
            // Probably nothing was sent, but the connection may have opened after the check.
            return new RpcFailure(
                    endpoint,
                    ExitCode.CANNOT_CONNECT,
                    doubt == null,
                    "connect: the server closed the connection at once (" + description(e.getStatus()) + ")",
                    "check that a Quorate node listens there",
                    e);
        }
        if (e.getStatus().getCode() == Status.Code.INTERNAL) {
            return new RpcFailure(
                    endpoint, ExitCode.FAILURE, false, "INTERNAL: " + description(e.getStatus()), doubt, e);
        }
        return new RpcFailure(
                endpoint,
                ExitCode.UNAVAILABLE,
                doubt == null,
                "the connection broke before the answer arrived (" + description(e.getStatus()) + ")",
                doubt,
                e);
    }

    static RpcFailure notConnected(
            Endpoint endpoint, String what, @Nullable String nextStep, @Nullable Throwable cause) {
        return new RpcFailure(endpoint, ExitCode.CANNOT_CONNECT, true, what, nextStep, cause);
    }

    /**
     * One message from the errors of all endpoints. The last node that answered decides the exit code.
     *
     * @param whenUnreachable the next step if no node was reached and the error has none of its own
     */
    static CommandFailure summary(List<RpcFailure> failures, Effect effect, String whenUnreachable) {
        RpcFailure decisive = failures.stream()
                .filter(failure -> failure.exitCode != ExitCode.CANNOT_CONNECT)
                .reduce((first, second) -> second)
                .orElse(failures.get(failures.size() - 1));
        String nextStep = decisive.nextStep;
        if (nextStep == null && decisive.exitCode == ExitCode.CANNOT_CONNECT) {
            nextStep = whenUnreachable;
        }
        StringBuilder message = new StringBuilder();
        if (failures.size() == 1) {
            message.append(decisive.line());
        } else {
            message.append(
                    decisive.exitCode == ExitCode.CANNOT_CONNECT
                            ? "no node could be reached"
                            : switch (effect) {
                                case READS -> "the read failed";
                                case WRITES -> "the write failed";
                                case CHANGES -> "the change failed";
                            });
            failures.forEach(failure -> message.append("\n  ").append(failure.line()));
        }
        boolean nothingDone = failures.stream().allMatch(failure -> failure.nothingDone || failure.refused);
        Set<String> reasons = failures.stream()
                .flatMap(failure -> Stream.ofNullable(failure.reason))
                .collect(Collectors.toSet());
        return new CommandFailure(decisive.exitCode, message.toString(), nextStep, decisive, nothingDone, reasons);
    }

    private static ExitCode exitCode(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> ExitCode.USAGE;
            case NOT_FOUND -> ExitCode.NOT_FOUND;
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> ExitCode.UNAVAILABLE;
            case FAILED_PRECONDITION, ABORTED, ALREADY_EXISTS -> ExitCode.PRECONDITION;
            case PERMISSION_DENIED, UNAUTHENTICATED -> ExitCode.DENIED;
            case DEADLINE_EXCEEDED -> ExitCode.DEADLINE;
            default -> ExitCode.FAILURE;
        };
    }

    private static @Nullable ErrorInfo errorInfo(StatusRuntimeException e) {
        com.google.rpc.Status status = StatusProto.fromThrowable(e);
        return status == null ? null : NodeError.info(status);
    }

    private static String description(Status status) {
        return StatusTexts.of(status);
    }
}
