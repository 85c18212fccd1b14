package dev.quorate.server.storage.conversion;

import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.FileHoles;
import java.io.IOException;

/** The free space of the file system, and whether it can punch holes, which decide the next step of a {@link Conversion}. Any thread may call. */
public interface ConversionDisk {
    /** Slow, because it tries it out. */
    boolean punchesHoles() throws IOException;

    ConversionRoom measure(boolean holes);

    static ConversionDisk of(DiskSpace disk, int pageBytes) {
        return new ConversionDisk() {
            @Override
            public boolean punchesHoles() throws IOException {
                return FileHoles.workIn(disk.directory().resolve("lmdb"), pageBytes);
            }

            @Override
            public ConversionRoom measure(boolean holes) {
                return new ConversionRoom(disk.measure(), disk.totalBytes(), disk.reserveBytes(), holes);
            }
        };
    }
}
