package dev.quorate.integration.process;

import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * For tests whose clusters must take the ports from 7400 on, because a page or an archive names them. Only one of them runs at a time, or it could take those
 * of a killed node. Other tests pass {@link #ownOption} to {@code kvctl dev up}.
 */
public final class DevPorts implements BeforeAllCallback, AfterAllCallback {
    /** Ten for each node. */
    private static final int OF_A_CLUSTER = 90;

    private FileChannel lock;

    /** The option that gives a new cluster ports which no other test gets. */
    public static String ownOption() {
        return "--port=" + FreePorts.firstOf(OF_A_CLUSTER);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        lock = FileChannel.open(Path.of("target/dev-ports.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        // Closing the file releases it.
        lock.lock();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        lock.close();
    }
}
