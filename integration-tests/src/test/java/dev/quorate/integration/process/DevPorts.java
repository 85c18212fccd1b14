package dev.quorate.integration.process;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** For tests whose clusters take the ports from 7400 on, as {@code kvctl dev} does. Only one of them runs at a time, or it could take those of a killed node. */
public final class DevPorts implements BeforeAllCallback, AfterAllCallback {
    private FileChannel lock;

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
