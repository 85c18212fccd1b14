package dev.quorate.cli.kubernetes;

import java.util.Map;

/** The annotations that keep Helm, Argo CD and Flux from deleting an object. A tool that tracks by label takes it for a part of its application. */
final class Guards {
    private static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";
    private static final String NEVER_DELETED = "Prune=false,Delete=false";

    /** The template of the claims cannot change, so the controller adds this. */
    static final Map<String, String> OF_CLAIMS = Map.of(SYNC_OPTIONS, NEVER_DELETED);

    /** The chart of release 1.3.0 rendered the Secrets, so tools remember them, and would prune them or show them as out of sync. */
    static final Map<String, String> OF_SECRETS = Map.of(
            SYNC_OPTIONS,
            NEVER_DELETED,
            "argocd.argoproj.io/compare-options",
            "IgnoreExtraneous",
            "helm.sh/resource-policy",
            "keep",
            "kustomize.toolkit.fluxcd.io/prune",
            "disabled");

    private Guards() {}
}
