package dev.quorate.cli.user;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.TokenHash;
import dev.quorate.proto.admin.v1.User;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Users as a table and as JSON, without the hashes of their tokens. */
final class UserText {
    private UserText() {}

    static Table table(List<User> users) {
        Table table = new Table("USER", "RIGHTS", "TOKENS");
        for (User user : users) {
            Stream<String> tokens = user.getTokensList().stream()
                    .map(token -> token.getNumber() + " (" + LocalDate.ofInstant(created(token), ZoneOffset.UTC) + ")");
            table.row(user.getName(), rights(user), cell(tokens));
        }
        return table;
    }

    static String rights(User user) {
        return cell(Stream.concat(
                user.getAdmin() ? Stream.of("admin") : Stream.empty(),
                user.getRightsList().stream().map(right -> kind(right) + " " + keys(right))));
    }

    private static String cell(Stream<String> parts) {
        return parts.reduce((a, b) -> a + ", " + b).orElse("-");
    }

    private static String kind(Right right) {
        return right.getWrite() ? "write" : "read";
    }

    static String keys(Right right) {
        ByteString prefix = right.getPrefix();
        if (prefix.isEmpty()) {
            return right.getBucket();
        }
        boolean printable =
                prefix.isValidUtf8() && prefix.toStringUtf8().chars().noneMatch(Character::isISOControl);
        return right.getBucket() + "/"
                + (printable
                        ? prefix.toStringUtf8()
                        : HexFormat.of().withPrefix("\\x").formatHex(prefix.toByteArray()));
    }

    static JsonObject json(User user) {
        JsonObject json = new JsonObject();
        json.addProperty("name", user.getName());
        json.addProperty("admin", user.getAdmin());
        json.add("rights", Json.array(user.getRightsList(), UserText::json));
        json.add("tokens", Json.array(user.getTokensList(), UserText::json));
        return json;
    }

    private static JsonObject json(Right right) {
        JsonObject json = new JsonObject();
        json.addProperty("right", kind(right));
        json.addProperty("bucket", right.getBucket());
        ByteString prefix = right.getPrefix();
        if (!prefix.isValidUtf8()) {
            json.addProperty("prefixBase64", Base64.getEncoder().encodeToString(prefix.toByteArray()));
        } else if (!prefix.isEmpty()) {
            json.addProperty("prefix", prefix.toStringUtf8());
        }
        return json;
    }

    private static JsonObject json(TokenHash token) {
        JsonObject json = new JsonObject();
        json.addProperty("number", token.getNumber());
        json.addProperty("created", created(token).toString());
        return json;
    }

    private static Instant created(TokenHash token) {
        return Instant.ofEpochSecond(token.getCreateTime().getSeconds());
    }
}
