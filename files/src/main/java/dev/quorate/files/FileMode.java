package dev.quorate.files;

import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Who may use a new file or folder. The mode is set as it is created, so no other user can open it in between. The process's umask can only restrict it. */
public enum FileMode {
    OWNER_ONLY("rw-------", "rwx------"),
    GROUP_READS("rw-r-----", "rwxr-x---"),
    GROUP_WRITES("rw-rw----", "rwxrwx---"),
    ALL_READ("rw-r--r--", "rwxr-xr-x"),
    /** As a shell would create it. */
    BY_UMASK("rw-rw-rw-", "rwxrwxrwx");

    private final String ofFile;
    private final String ofFolder;

    FileMode(String ofFile, String ofFolder) {
        this.ofFile = ofFile;
        this.ofFolder = ofFolder;
    }

    FileAttribute<?>[] forFile(Path file) {
        return attributes(file, ofFile);
    }

    FileAttribute<?>[] forFolder(Path folder) {
        return attributes(folder, ofFolder);
    }

    private static FileAttribute<?>[] attributes(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
