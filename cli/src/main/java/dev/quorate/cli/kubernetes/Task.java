package dev.quorate.cli.kubernetes;

import com.google.protobuf.ByteString;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.admin.v1.User;
import java.util.List;

/** One thing that the controller does. It can be repeated, and names the state of the object for which it was decided. */
sealed interface Task {
    /** For the log: an imperative, or the reason of a wait. */
    String words();

    /** A task for the API server. */
    sealed interface OfKubernetes extends Task {}

    /** A task for the nodes. */
    sealed interface OfCluster extends Task {}

    /** @param delaysReadiness false for what the values do not ask for */
    record Wait(String words, boolean delaysReadiness) implements Task {
        Wait(String words) {
            this(words, true);
        }
    }

    record Exit(String words) implements Task {}

    record CreateAuthority(Ref secret, String words) implements OfKubernetes {}

    /** Sets the certificate, and draws those of the other files that are missing. */
    record FillSecret(Ref secret, String certificate, List<String> missing, String words) implements OfKubernetes {}

    record MarkSecret(Ref secret, String cluster, String words) implements OfKubernetes {}

    record AddPods(Ref set, int replicas, String words) implements OfKubernetes {}

    record SetBudget(Ref budget, int minAvailable, String words) implements OfKubernetes {}

    record Evict(Ref pod, String words) implements OfKubernetes {}

    /** Passes the disruption budget by, so it is only for a pod that serves nobody. */
    record DeletePod(Ref pod, String words) implements OfKubernetes {}

    record MarkClaim(Ref claim, Marks marks, String words) implements OfKubernetes {}

    record EnlargeClaim(Ref claim, long bytes, String words) implements OfKubernetes {}

    record DeleteClaim(Ref claim, String words) implements OfKubernetes {}

    /** @param snapshot empty for a cluster without data */
    record Found(int nodes, String snapshot, String words) implements OfCluster {}

    record Configure(List<String> options, String words) implements OfCluster {}

    record CreateBucket(Installation.NewBucket bucket, String words) implements OfCluster {}

    record CreateUser(User user, String words) implements OfCluster {}

    record Grant(UpdateUserRequest request, String words) implements OfCluster {}

    record AddToken(String user, ByteString sha256, String words) implements OfCluster {}
}
