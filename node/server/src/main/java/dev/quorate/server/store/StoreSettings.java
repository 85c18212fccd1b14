package dev.quorate.server.store;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * The section {@code snapshots} of a node's configuration.
 *
 * @param location an absolute folder, or {@code s3://BUCKET/PREFIX}; without a slash at its end
 * @param accessKey empty if the AWS SDK finds the credentials
 * @param timeout of one request
 */
public record StoreSettings(
        String location,
        Optional<URI> endpoint,
        Optional<String> region,
        Optional<AccessKey> accessKey,
        long bytesPerSecond,
        long restoreBytesPerSecond,
        Duration timeout) {
    public static final String S3 = "s3://";

    /** Credentials for S3, which are never printed. */
    public record AccessKey(String id, String secret) {
        @Override
        public String toString() {
            return "***";
        }
    }

    public boolean isS3() {
        return location.startsWith(S3);
    }
}
