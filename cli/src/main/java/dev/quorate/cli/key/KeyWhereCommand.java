package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.GetPlacementRequest;
import dev.quorate.proto.admin.v1.GetPlacementResponse;
import java.util.HexFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Names the owners of a key, which need not exist. */
@Command(
        name = "where",
        description = "Show which nodes own a key.",
        footer = {"", "FALLBACKS are the nodes that store writes in place of unreachable owners, in this order."})
public final class KeyWhereCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key; it need not exist.")
    private String argument;

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        GetPlacementRequest request = GetPlacementRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .build();
        GetPlacementResponse placement = AdminConnection.once(
                options(), admin -> admin.call(stubs -> stubs.inspect().getPlacement(request)));
        String hash = HexFormat.of().formatHex(placement.getHash().toByteArray());
        if (options().json()) {
            JsonObject json = key.json(bucket());
            json.addProperty("hash", hash);
            json.addProperty("slot", placement.getSlot());
            json.add("owners", Json.strings(placement.getOwnersList()));
            json.add("fallbacks", Json.strings(placement.getFallbacksList()));
            printJson(json);
        } else {
            print(new Table("KEY", "SLOT", "OWNERS", "FALLBACKS", "HASH")
                    .row(
                            key,
                            placement.getSlot(),
                            String.join(",", placement.getOwnersList()),
                            placement.getFallbacksCount() == 0 ? "-" : String.join(",", placement.getFallbacksList()),
                            hash));
        }
        return ExitCode.OK;
    }
}
