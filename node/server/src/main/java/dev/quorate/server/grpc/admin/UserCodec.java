package dev.quorate.server.grpc.admin;

import dev.quorate.core.ring.Right;
import dev.quorate.core.ring.TokenHash;
import dev.quorate.core.ring.User;
import dev.quorate.server.grpc.ProtoValues;
import java.util.ArrayList;
import java.util.List;

/** Users in the administration API. Decoders throw {@link IllegalArgumentException} with a message for the operator. */
final class UserCodec {
    private UserCodec() {}

    static dev.quorate.proto.admin.v1.User message(User user) {
        var message = dev.quorate.proto.admin.v1.User.newBuilder()
                .setName(user.name())
                .setAdmin(user.admin());
        for (Right right : user.rights()) {
            message.addRightsBuilder()
                    .setBucket(right.bucket())
                    .setPrefix(ProtoValues.wrap(right.prefix()))
                    .setWrite(right.write());
        }
        for (TokenHash token : user.tokens()) {
            message.addTokensBuilder()
                    .setNumber(token.number())
                    .setSha256(ProtoValues.wrap(token.sha256()))
                    .setCreateTime(ProtoValues.timestamp(1000 * token.createdSeconds()));
        }
        return message.build();
    }

    /** @param nowSeconds for tokens without a time */
    static User user(dev.quorate.proto.admin.v1.User message, long nowSeconds) {
        List<TokenHash> tokens = new ArrayList<>();
        for (dev.quorate.proto.admin.v1.TokenHash token : message.getTokensList()) {
            tokens.add(new TokenHash(
                    token.getNumber() == 0 ? tokens.size() + 1 : token.getNumber(),
                    ProtoValues.copyOf(token.getSha256()),
                    token.hasCreateTime() ? token.getCreateTime().getSeconds() : nowSeconds));
        }
        return new User(message.getName(), message.getAdmin(), rights(message.getRightsList()), tokens);
    }

    static List<Right> rights(List<dev.quorate.proto.admin.v1.Right> messages) {
        User.checkNumberOfRights(messages.size());
        return messages.stream()
                .map(right -> new Right(right.getBucket(), ProtoValues.copyOf(right.getPrefix()), right.getWrite()))
                .toList();
    }
}
