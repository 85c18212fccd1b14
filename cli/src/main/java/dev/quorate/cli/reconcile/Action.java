package dev.quorate.cli.reconcile;

/** One entry of a controller's plan. It can be repeated, and relies on the success of no other, so a controller may end between any two. */
public interface Action {
    /** For the log: an imperative, or the reason of a wait. */
    String words();

    /** The same without its reason, for the log of a failure. */
    default String command() {
        return words();
    }

    /** Whether a second observation must lead to the same action first. The actions before it may have taken long. */
    default boolean isIrreversible() {
        return false;
    }

    /** Whether it is logged before it is applied, and not after. */
    default boolean mayTakeLong() {
        return false;
    }

    /** Whether it is left out once that earlier action of its plan has been applied. */
    default boolean isSupersededBy(Action applied) {
        return false;
    }

    /**
     * Says why something is not done.
     *
     * @param subject the pod, claim or machine that waits; empty for the whole cluster
     */
    record Wait(WaitReason reason, String subject, String words) implements Action {
        public Wait(WaitReason reason, String words) {
            this(reason, "", words);
        }
    }

    /** Ends the process. */
    record Exit(String words, String nextStep) implements Action {}
}
