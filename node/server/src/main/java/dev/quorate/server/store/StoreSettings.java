package dev.quorate.server.store;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * The section {@code snapshots} of a node's configuration.
 *
 * @param location an absolute folder, or {@code s3://BUCKET/PREFIX}; without a slash at its end
 * @param accessKey empty if the AWS SDK finds the credentials
 * @param kmsKeyId with which S3 encrypts each file; empty for the default of the bucket
 * @param timeout of one request
 */
public record StoreSettings(
        String location,
        Optional<URI> endpoint,
        Optional<String> region,
        Optional<AccessKey> accessKey,
        Optional<String> kmsKeyId,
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

    /** For a store in S3. Amazon's own endpoints all use TLS. */
    boolean isHttps() {
        return endpoint.map(address -> "https".equals(address.getScheme())).orElse(true);
    }

    public boolean isS3() {
        return location.startsWith(S3);
    }
}
