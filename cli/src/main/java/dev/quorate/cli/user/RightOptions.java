package dev.quorate.cli.user;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.proto.admin.v1.Right;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The rights that a command grants. */
public final class RightOptions {
    static final String KEYS = "KEYS is a bucket, like carts; a bucket and a prefix of keys, like carts/eu-; or '*' for"
            + " all buckets, also future ones. For one partition key, end the prefix with the bucket's separator: orders/tenant1/."
            + " Each option can be repeated.";

    @Option(names = "--read", paramLabel = "KEYS", description = "Allow get, scan and watch.")
    private List<String> read = new ArrayList<>();

    @Option(names = "--write", paramLabel = "KEYS", description = "Allow all reads and writes.")
    private List<String> write = new ArrayList<>();

    List<Right> rights() {
        return rights(read, write);
    }

    /** Writing includes reading, so keys that are named for both get one right. */
    public static List<Right> rights(List<String> read, List<String> write) {
        return Stream.concat(
                        write.stream().map(keys -> right(keys, true)),
                        read.stream().filter(keys -> !write.contains(keys)).map(keys -> right(keys, false)))
                .distinct()
                .toList();
    }

    static Right right(String keys, boolean write) {
        int slash = keys.indexOf('/');
        String bucket = slash < 0 ? keys : keys.substring(0, slash);
        if (!bucket.equals("*")) {
            BucketChanges.checkName(bucket);
        }
        if (slash == keys.length() - 1) {
            // As in carts/$TENANT without the variable, which must not grant the whole bucket.
            throw CommandFailure.usage(
                    "'" + keys + "' has an empty prefix; nothing was changed", "for all keys, leave out the slash");
        }
        return Right.newBuilder()
                .setBucket(bucket)
                .setPrefix(slash < 0 ? ByteString.EMPTY : RawText.bytes(keys.substring(slash + 1)))
                .setWrite(write)
                .build();
    }
}
