package dev.quorate.integration.sdk;

import com.google.gson.JsonObject;
import java.io.IOException;

/** Uses one SDK as the steps of the conformance suite say; {@code integration-tests/sdk-conformance/README.md} has the protocol. */
public interface SdkDriver extends AutoCloseable {
    JsonObject perform(JsonObject step) throws IOException;

    /** Its standard error. */
    default String complaints() {
        return "";
    }

    @Override
    void close();
}
