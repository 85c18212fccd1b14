package dev.quorate.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognises the errors with which a file system says that it cannot sync a folder: EINVAL, ENOTSUP and ENOSYS. Java passes on only the text of the C
 * library, which may be translated. So this class provokes the first two with calls that change nothing, and learns their texts. FUSE, the only source of
 * the third on Linux, reports success in its place.
 */
final class UnsupportedSync {
    /** For the systems without those calls, which translate nothing. */
    private static final Pattern IN_ENGLISH =
            Pattern.compile("invalid argument|not supported|not implemented", Pattern.CASE_INSENSITIVE);

    /** Its file system can neither sync nor keep extended attributes. */
    private static final Path PROBED = Path.of("/proc/version");

    private UnsupportedSync() {}

    static boolean isMeantBy(IOException failure) {
        String text = textOf(failure);
        // An interrupt has no text, and would end the probes in the same way.
        return !text.isEmpty()
                && (IN_ENGLISH.matcher(text).find() || localTexts().contains(text));
    }

    /** Empty without that file. Only a sync that has failed pays for these calls. */
    private static List<String> localTexts() {
        List<String> texts = new ArrayList<>();
        try (FileChannel probed = FileChannel.open(PROBED)) {
            try {
                probed.force(true);
            } catch (IOException invalid) {
                texts.add(textOf(invalid));
            }
            UserDefinedFileAttributeView attributes =
                    Files.getFileAttributeView(PROBED, UserDefinedFileAttributeView.class);
            try {
                if (attributes != null) {
                    var unused = attributes.size("any");
                }
            } catch (IOException unsupported) {
                texts.add(textOf(unsupported));
            }
        } catch (IOException cannotProbe) {
            // The text of this error, such as that for a missing file, must not be learnt.
        }
        return texts;
    }

    /** Without the names of files and Java's own words, which come first. */
    private static String textOf(IOException failure) {
        String text = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
        return text == null ? "" : text.replaceFirst(".*: ", "");
    }
}
