package dev.quorate.cli.kubernetes;

import com.google.protobuf.ByteString;
import dev.quorate.cli.kubernetes.Resources.Marks;
import dev.quorate.cli.kubernetes.Resources.Ref;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.admin.v1.User;
import java.util.List;

/** One thing that the chart's controller does. It names the state of the object for which it was decided. */
sealed interface InstallationAction extends Action {
    /** An action for the API server. */
    sealed interface OfKubernetes extends InstallationAction {}

    /** An action for the nodes. A restore may take hours. */
    sealed interface OfCluster extends InstallationAction {
        @Override
        default boolean mayTakeLong() {
            return true;
        }
    }

    /** These depend on more than the object that they name. */
    @Override
    default boolean isIrreversible() {
        return this instanceof DeleteClaim
                || this instanceof Evict
                || this instanceof InitCluster
                || this instanceof CreateAuthority;
    }

    /** Creates the Secret without contents, unless it exists, and annotates it so that no tool deletes it. */
    record ApplySecret(String name, String words) implements OfKubernetes {}

    record CreateAuthority(Ref secret, String words) implements OfKubernetes {}

    /** Sets the certificate, and draws those of the other files that are missing. */
    record FillSecret(Ref secret, String certificate, List<String> missing, String words) implements OfKubernetes {}

    record MarkSecret(Ref secret, String cluster, String words) implements OfKubernetes {}

    record AddPods(Ref set, int replicas, String words) implements OfKubernetes {}

    record SetBudget(Ref budget, int minAvailable, String words) implements OfKubernetes {}

    record Evict(Ref pod, String words) implements OfKubernetes {}

    /** Passes the disruption budget by, so it is only for a pod that serves nobody. */
    record DeletePod(Ref pod, String words) implements OfKubernetes {}

    /** Also annotates it so that no tool deletes it. */
    record MarkClaim(Ref claim, Marks marks, String words) implements OfKubernetes {}

    record EnlargeClaim(Ref claim, long bytes, String words) implements OfKubernetes {}

    record DeleteClaim(Ref claim, String words) implements OfKubernetes {}

    /** @param snapshot empty for a cluster without data */
    record InitCluster(int nodes, String snapshot, String words) implements OfCluster {}

    record Configure(List<String> options, String words) implements OfCluster {}

    record CreateBucket(Installation.NewBucket bucket, String words) implements OfCluster {}

    /** Only begins the build, which may take hours. */
    record CreateIndex(String bucket, Installation.NewIndex index, String words) implements OfCluster {}

    record CreateUser(User user, String words) implements OfCluster {}

    record Grant(UpdateUserRequest request, String words) implements OfCluster {}

    record AddToken(String user, ByteString sha256, String words) implements OfCluster {}
}
