package dev.quorate.cli.kubernetes;

/**
 * What one process has seen and done. It holds no time, so a restart delays nothing: the next process only applies the settings again.
 *
 * @param cluster the id of the first one that has answered; empty before
 * @param configured whether that cluster has been given the settings
 */
record ControllerState(String cluster, boolean configured) {
    static final ControllerState NONE = new ControllerState("", false);

    ControllerState after(Answers answers) {
        return cluster.isEmpty() ? new ControllerState(answers.view().getClusterId(), configured) : this;
    }

    ControllerState withSettings() {
        return new ControllerState(cluster, true);
    }
}
