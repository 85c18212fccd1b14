package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.dynamodb.items.Sha256;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of tables and indexes in requests, their ARNs, and the names of their buckets and native indexes. */
public final class Names {
    private static final int MIN_LENGTH = 3;
    private static final int MAX_LENGTH = 255;
    private static final int MAX_ARN_LENGTH = 1283;
    private static final int MAX_NAMESPACE_LENGTH = 32;

    /** Of a bucket and of a native index. */
    private static final int MAX_NATIVE_LENGTH = 64;

    private static final int HASH_DIGITS = 16;
    private static final int KEPT_LENGTH = MAX_NATIVE_LENGTH - HASH_DIGITS - 1;
    private static final Pattern SHORTENED = Pattern.compile(".{" + KEPT_LENGTH + "}-[0-9a-f]{" + HASH_DIGITS + "}");

    /** Tools parse an ARN, so it has a real region's name. Requests may name any partition, region and account. */
    private static final String ARN_PREFIX = "arn:aws:dynamodb:us-east-1:000000000000:table/";

    private static final Pattern ARN =
            Pattern.compile("arn:[a-z-]+:dynamodb:[^:]*:[^:]*:table/([a-zA-Z0-9_.-]{3,255})");
    private static final String PATTERN_CONSTRAINT = "Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+";

    private Names() {}

    /** Reads {@code TableName}, which may also be an ARN. */
    public static String table(Parameters request) {
        Parameter parameter = request.required("TableName");
        String written = parameter.string();
        return written.startsWith("arn:") ? tableOfArn(written) : name(parameter);
    }

    /** For a key of a batch's {@code RequestItems}, which may also be an ARN. The answer must repeat the key as it was written. */
    public static String tableOfBatch(String key) {
        if (key.startsWith("arn:")) {
            return tableOfArn(key);
        }
        if (key.length() < MIN_LENGTH || key.length() > MAX_LENGTH || !hasOnlyNameCharacters(key)) {
            throw validation("1 validation error detected: Value '" + key
                    + "' at 'requestItems' failed to satisfy constraint: Map keys must satisfy constraint: "
                    + "[Member must have length less than or equal to 255, Member must have length greater than or equal to 3, "
                    + PATTERN_CONSTRAINT + "]");
        }
        return key;
    }

    /** Reads the {@code ResourceArn} of a call on tags, and returns the name of its table. */
    public static String tableOfResource(Parameters request) {
        return tableOfArn(request.required("ResourceArn").string(1, MAX_ARN_LENGTH));
    }

    private static String tableOfArn(String arn) {
        Matcher matcher = ARN.matcher(arn);
        if (!matcher.matches()) {
            throw validation("Invalid TableArn: Invalid ResourceArn provided as input " + arn);
        }
        return matcher.group(1);
    }

    /** Reads the name of an index, or that of a table where no ARN is allowed. */
    public static String name(Parameter parameter) {
        String name = parameter.string(MIN_LENGTH, MAX_LENGTH);
        if (!hasOnlyNameCharacters(name)) {
            throw parameter.violation(PATTERN_CONSTRAINT);
        }
        return name;
    }

    private static boolean hasOnlyNameCharacters(String name) {
        for (int i = 0; i < name.length(); i++) {
            char each = name.charAt(i);
            if (!(each < 0x80 && Character.isLetterOrDigit(each)) && each != '_' && each != '.' && each != '-') {
                return false;
            }
        }
        return true;
    }

    public static String arn(String table) {
        return ARN_PREFIX + table;
    }

    /**
     * A namespace has no dot, or the bucket {@code a.b.cde} could belong to two of them. It is short enough to remain whole in each bucket's name.
     *
     * @throws IllegalArgumentException with a message for the operator
     */
    public static void checkNamespace(String namespace) {
        if (namespace.isEmpty()
                || namespace.length() > MAX_NAMESPACE_LENGTH
                || namespace.contains(".")
                || !hasOnlyNameCharacters(namespace)) {
            throw new IllegalArgumentException("a namespace must be 1 to " + MAX_NAMESPACE_LENGTH
                    + " of A-Z a-z 0-9 _ -, not '" + namespace + "'");
        }
    }

    /** Stored data depends on this name, so it never changes. */
    public static String bucket(String namespace, String table) {
        return shortened(namespace + "." + table);
    }

    /** As {@link #bucket}. */
    public static String nativeIndex(String index) {
        return shortened(index);
    }

    /** A name that only looks shortened is shortened too, or it could be that of another table's bucket. */
    private static String shortened(String name) {
        if (name.length() < MAX_NATIVE_LENGTH
                || (name.length() == MAX_NATIVE_LENGTH
                        && !SHORTENED.matcher(name).matches())) {
            return name;
        }
        return name.substring(0, KEPT_LENGTH) + "-"
                + Sha256.hex(name.getBytes(UTF_8)).substring(0, HASH_DIGITS);
    }
}
