package dev.quorate.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** What disks and careless copies do to a file. */
public enum FileDamage {
    /** The page reads as zeros. */
    ZEROED,
    /** One bit of the byte is wrong. */
    FLIPPED,
    /** The file ends before the byte. */
    SHORTENED;

    public static final int PAGE_BYTES = 4096;

    public void applyAt(Path file, long position, SplittableRandom random) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            switch (this) {
                case ZEROED -> {
                    long page = position - position % PAGE_BYTES;
                    open.seek(page);
                    open.write(new byte[(int) Math.min(PAGE_BYTES, open.length() - page)]);
                }
                case FLIPPED -> {
                    open.seek(position);
                    int before = open.read();
                    open.seek(position);
                    open.write(before ^ 1 << random.nextInt(Byte.SIZE));
                }
                case SHORTENED -> open.setLength(position);
            }
        }
    }
}
