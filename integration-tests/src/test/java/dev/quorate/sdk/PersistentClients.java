package dev.quorate.sdk;

/** Gives the integration tests a setting of the SDK that programs do not have. */
public final class PersistentClients {
    private PersistentClients() {}

    /** Its clients repeat a call that fails for a temporary reason until the deadline, by the rules of all their retries. */
    public static QuorateClient.Builder builder() {
        return QuorateClient.builder().persistent();
    }
}
