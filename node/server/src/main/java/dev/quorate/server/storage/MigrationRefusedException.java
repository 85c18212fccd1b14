package dev.quorate.server.storage;

import java.io.IOException;

/** The data directory needs a migration, and lacks the permission or the room for it. It is unchanged, and another start would end in the same way. */
public final class MigrationRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public MigrationRefusedException(String message) {
        super(message);
    }
}
