package dev.quorate.server.store;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A store in S3, or in a server that is compatible with it. No other class uses the AWS SDK, so only a node with such a store loads it. */
final class S3Store implements ObjectStore {
    /** A piece is read from its file while it is sent, so this bounds the time of a request and not the memory. */
    static final long PIECE_BYTES = 8 << 20;

    private static final int MOST_PIECES = 10_000;
    private static final int BUFFER_BYTES = 128 << 10;
    private static final Duration LONGEST_CONNECT = Duration.ofSeconds(10);

    private final StoreSettings settings;
    private final StoreRetries retries;
    private final String bucket;
    private final String prefix;
    private final S3Client client;

    private S3Store(StoreSettings settings, StoreRetries retries, S3Client client) {
        String[] names =
                settings.location().substring(StoreSettings.S3.length()).split("/", 2);
        this.settings = settings;
        this.retries = retries;
        this.bucket = names[0];
        this.prefix = names.length == 1 ? "" : names[1] + "/";
        this.client = client;
    }

    static ObjectStore connect(StoreSettings settings, StoreRetries retries) throws StoreException {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Collections.min(List.of(LONGEST_CONNECT, settings.timeout())))
                        .socketTimeout(settings.timeout()))
                // Many compatible stores refuse the checksums in trailers. The lists have one for each file.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .overrideConfiguration(calls ->
                        calls.apiCallAttemptTimeout(settings.timeout()).retryStrategy(AwsRetryStrategy.doNotRetry()));
        settings.endpoint()
                .ifPresent(endpoint ->
                        builder.endpointOverride(endpoint).forcePathStyle(true).region(Region.US_EAST_1));
        settings.region().ifPresent(region -> builder.region(Region.of(region)));
        settings.accessKey()
                .ifPresent(key -> builder.credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(key.id(), key.secret()))));
        try {
            return new S3Store(settings, retries, builder.build());
        } catch (SdkException unusable) {
            throw StoreException.unavailable(
                    "it cannot use the store " + settings.location() + ": " + firstSentence(unusable),
                    "set snapshots.region, or snapshots.endpoint for a store outside AWS");
        }
    }

    @Override
    public FolderContents list(String folder) throws StoreException {
        String start = startOf(folder);
        FolderContents contents = new FolderContents();
        String token = null;
        do {
            ListObjectsV2Response page = page(folder, "/", token);
            for (S3Object file : page.contents()) {
                String name = file.key().substring(start.length());
                contents.files().put(name, file.size());
                if (file.storageClass() == ObjectStorageClass.GLACIER
                        || file.storageClass() == ObjectStorageClass.DEEP_ARCHIVE) {
                    contents.archived().add(name);
                }
            }
            page.commonPrefixes()
                    .forEach(below -> contents.folders()
                            .add(below.prefix().substring(start.length()).replaceAll("/$", "")));
            token = tokenAfter(page, folder);
        } while (token != null);
        return contents;
    }

    @Override
    public boolean hasFileBelow(String folder, Predicate<String> name) throws StoreException {
        String token = null;
        do {
            ListObjectsV2Response page = page(folder, null, token);
            if (page.contents().stream()
                    .map(file -> file.key().substring(file.key().lastIndexOf('/') + 1))
                    .anyMatch(name)) {
                return true;
            }
            token = tokenAfter(page, folder);
        } while (token != null);
        return false;
    }

    private String startOf(String folder) {
        return folder.isEmpty() ? prefix : prefix + folder + "/";
    }

    private ListObjectsV2Response page(String folder, @Nullable String delimiter, @Nullable String token)
            throws StoreException {
        return call(
                "list",
                folder,
                () -> client.listObjectsV2(list -> list.bucket(bucket)
                        .prefix(startOf(folder))
                        .delimiter(delimiter)
                        .continuationToken(token)));
    }

    /** Null after the last page. A partial listing is an error: it could hide a marker, whose files would then be deleted as those of a failed upload. */
    private @Nullable String tokenAfter(ListObjectsV2Response page, String folder) throws StoreException {
        if (!Boolean.TRUE.equals(page.isTruncated())) {
            return null;
        }
        String token = page.nextContinuationToken();
        if (token == null || token.isEmpty()) {
            throw StoreException.unavailable(
                    "the store lists only a part of " + settings.location() + "/" + folder
                            + ", and gives no token for the rest",
                    "use a store that supports ListObjectsV2");
        }
        return token;
    }

    @Override
    public void put(String key, byte[] content) throws StoreException {
        putWhole(key, RequestBody.fromBytes(content));
    }

    @Override
    public void put(String key, Path file, SendGate gate) throws IOException {
        long bytes = Files.size(file);
        if (bytes <= PIECE_BYTES) {
            gate.pass(bytes);
            try (FilePiece piece = new FilePiece(file, 0, bytes)) {
                putWhole(key, piece.body());
            }
        } else {
            putPieces(key, file, bytes, gate);
        }
    }

    private void putWhole(String key, RequestBody body) throws StoreException {
        call("write", key, () -> client.putObject(put -> put.bucket(bucket).key(prefix + key), body));
    }

    private void putPieces(String key, Path file, long bytes, SendGate gate) throws IOException {
        String upload = call(
                        "write",
                        key,
                        () -> client.createMultipartUpload(
                                create -> create.bucket(bucket).key(prefix + key)))
                .uploadId();
        try {
            long pieceBytes = Math.max(PIECE_BYTES, bytes / MOST_PIECES + 1);
            List<CompletedPart> sent = new ArrayList<>();
            for (long offset = 0; offset < bytes; offset += pieceBytes) {
                int number = sent.size() + 1;
                long length = Math.min(pieceBytes, bytes - offset);
                gate.pass(length);
                try (FilePiece piece = new FilePiece(file, offset, length)) {
                    String tag = call(
                                    "write",
                                    key,
                                    () -> client.uploadPart(
                                            part -> part.bucket(bucket)
                                                    .key(prefix + key)
                                                    .uploadId(upload)
                                                    .partNumber(number),
                                            piece.body()))
                            .eTag();
                    sent.add(
                            CompletedPart.builder().partNumber(number).eTag(tag).build());
                }
            }
            call(
                    "write",
                    key,
                    () -> client.completeMultipartUpload(complete -> complete.bucket(bucket)
                            .key(prefix + key)
                            .uploadId(upload)
                            .multipartUpload(all -> all.parts(sent))));
        } catch (IOException failure) {
            try {
                abort(prefix + key, upload);
            } catch (SdkException | UncheckedIOException unreachable) {
                // The next upload removes the pieces.
            }
            throw failure;
        }
    }

    private boolean abort(String object, String upload) {
        try {
            client.abortMultipartUpload(
                    abort -> abort.bucket(bucket).key(object).uploadId(upload));
            return true;
        } catch (AwsServiceException refused) {
            if (codeOf(refused).equals("NoSuchUpload")) {
                return false;
            }
            throw refused;
        }
    }

    /** A stretch of a file, which the SDK may read several times and does not always close. */
    private static final class FilePiece implements AutoCloseable {
        private final Path file;
        private final long offset;
        private final long bytes;
        private @Nullable FileChannel channel;

        FilePiece(Path file, long offset, long bytes) {
            this.file = file;
            this.offset = offset;
            this.bytes = bytes;
        }

        RequestBody body() {
            return RequestBody.fromContentProvider(this::reopen, bytes, "application/octet-stream");
        }

        private InputStream reopen() {
            try {
                close();
                channel = FileChannel.open(file).position(offset);
                return new ExactStream(
                        new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES), bytes, () -> {});
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        @Override
        public void close() throws IOException {
            if (channel != null) {
                channel.close();
            }
        }
    }

    @Override
    public InputStream open(String key, long offset) throws StoreException {
        ResponseInputStream<GetObjectResponse> body = call(
                "read",
                key,
                () -> client.getObject(get ->
                        get.bucket(bucket).key(prefix + key).range(offset == 0 ? null : "bytes=" + offset + "-")));
        Long bytes = body.response().contentLength();
        return bytes == null ? body : new ExactStream(body, bytes, body::abort);
    }

    /** One request for each file, since the deletion of several needs a checksum on which the stores disagree. */
    @Override
    public void delete(String key) throws StoreException {
        try {
            call(
                    "delete",
                    key,
                    () -> client.deleteObject(delete -> delete.bucket(bucket).key(prefix + key)));
        } catch (StoreException failure) {
            if (!failure.isLoss()) {
                throw failure;
            }
        }
    }

    /** S3 has no folders, but stores on a file system keep listing the empty ones. */
    @Override
    public void deleteFolder(String folder) throws StoreException {
        if (settings.endpoint().isPresent() && list(folder).equals(new FolderContents())) {
            delete(folder + "/");
        }
    }

    @Override
    public void removePieces(String folder) throws StoreException {
        String start = prefix + folder + "/";
        for (MultipartUpload upload : call("list the unfinished uploads in", folder, () -> unfinishedUploads(start))) {
            if (upload.key().startsWith(start)) {
                call("remove an unfinished upload in", folder, () -> abort(upload.key(), upload.uploadId()));
            }
        }
    }

    /** One page has a thousand, and the next upload removes any others. */
    private List<MultipartUpload> unfinishedUploads(String start) {
        try {
            return client.listMultipartUploads(list -> list.bucket(bucket).prefix(start))
                    .uploads();
        } catch (AwsServiceException refused) {
            // The server of rclone answers so for a bucket that has had none.
            if (codeOf(refused).equals("NoSuchUpload")) {
                return List.of();
            }
            throw refused;
        }
    }

    private <T> T call(String verb, String key, Supplier<T> request) throws StoreException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (SdkException | UncheckedIOException failure) {
                if (!mayPass(failure) || !retries.pauseAfter(attempt)) {
                    throw translated(verb, settings.location() + "/" + key, failure);
                }
            }
        }
    }

    private static boolean mayPass(RuntimeException failure) {
        return !(failure instanceof AwsServiceException answer)
                || answer.statusCode() >= 500
                || answer.isThrottlingException()
                || answer.isClockSkewException()
                || codeOf(answer).matches("RequestTimeout|InternalError");
    }

    /** The text of the store's answer is left out, since it may repeat the credentials. */
    private StoreException translated(String verb, String address, RuntimeException failure) {
        String task = "it cannot " + verb + " " + address
                + settings.endpoint().map(endpoint -> " at " + endpoint).orElse("") + ": ";
        if (failure instanceof AwsServiceException answer) {
            String code = codeOf(answer);
            if (code.equals("InvalidObjectState")) {
                return StoreException.archived(address);
            }
            return code.equals("NoSuchKey")
                    ? StoreException.missing(address + " is missing")
                    : StoreException.unavailable(
                            (task + "the store answers " + answer.statusCode() + " " + code).strip(),
                            adviceFor(answer.statusCode(), code));
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (failure instanceof ApiCallAttemptTimeoutException || cause instanceof SocketTimeoutException) {
            return StoreException.unavailable(
                    task + StoreRetries.MOST_ATTEMPTS + " attempts have timed out, with snapshots.timeout at "
                            + settings.timeout().toSeconds() + " s",
                    StoreSession.WHEN_SLOW);
        }
        return String.valueOf(failure.getMessage()).contains("load credentials")
                ? StoreException.unavailable(
                        task + "the node has no credentials",
                        "set snapshots.accessKeyId and snapshots.secretAccessKey, or give the machine or pod a role")
                : StoreException.unavailable(
                        task + cause.getClass().getSimpleName() + ": " + firstSentence(cause),
                        "check snapshots.endpoint, and that the store runs and the node can reach it");
    }

    private static String adviceFor(int status, String code) {
        if (status == 507 || code.matches(".*(Quota|StorageFull).*")) {
            return StoreSession.WHEN_FULL;
        }
        if (code.equals("RequestTimeTooSkewed")) {
            return "correct the node's clock";
        }
        return switch (status) {
            case 401, 403 -> "check the node's credentials, and their rights in the bucket";
            case 404 ->
                code.equals("NoSuchUpload") ? "run the command again" : "create the bucket, or correct snapshots.store";
            case 301, 307, 400 -> "check snapshots.region, snapshots.endpoint and the node's credentials";
            default -> "check that the store is healthy and has room";
        };
    }

    private static String codeOf(AwsServiceException answer) {
        String code = answer.awsErrorDetails() == null
                ? null
                : answer.awsErrorDetails().errorCode();
        return code != null && code.matches("[A-Za-z0-9.]{1,64}") ? code : "";
    }

    private static String firstSentence(Throwable failure) {
        return String.valueOf(failure.getMessage()).split("\\. |\n| in the chain", 2)[0];
    }

    @Override
    public void close() {
        client.close();
    }
}
