package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands by which a client introduces itself, and what they have settled: the protocol, and whether it may send other commands. */
final class Handshake {
    /** Clients choose their commands by it, and our replies are those of this release. */
    private static final String VERSION = "7.2.0";

    private static final List<String> INFO_SECTIONS = List.of(
            "# Server\r\nredis_version:" + VERSION
                    + "\r\nserver_name:quorate\r\nredis_mode:standalone\r\narch_bits:64\r\n",
            "# Persistence\r\nloading:0\r\n",
            // Load balancers look for the server that takes writes, and every gateway does.
            "# Replication\r\nrole:master\r\n",
            "# Cluster\r\ncluster_enabled:0\r\n");

    private static final Bytes DEFAULT_USER = Bytes.utf8("default");

    private final long id;
    private final @Nullable Passwords passwords;
    private boolean authenticated;
    private Protocol protocol = Protocol.RESP2;

    Handshake(long id, @Nullable Passwords passwords) {
        this.id = id;
        this.passwords = passwords;
        this.authenticated = passwords == null;
    }

    boolean isAuthenticated() {
        return authenticated;
    }

    Protocol protocol() {
        return protocol;
    }

    boolean isAsNew() {
        return protocol == Protocol.RESP2 && (passwords == null || !authenticated);
    }

    void requirePassword(String text) {
        if (!authenticated) {
            throw new Refusal(Refusal.Kind.NO_PASSWORD, "a command before AUTH", text);
        }
    }

    Reply auth(List<Bytes> request) {
        if (request.size() > 3) {
            throw CommandError.syntax();
        }
        if (request.size() == 2 && passwords == null) {
            throw new CommandError(
                    "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?");
        }
        authenticate(request.size() == 2 ? DEFAULT_USER : request.get(1), request.get(request.size() - 1));
        return Reply.OK;
    }

    Reply hello(List<Bytes> request) {
        Protocol wanted = request.size() == 1 ? protocol : protocolNamed(request.get(1));
        int auth = 0;
        int next = 2;
        while (next < request.size()) {
            String option = request.get(next).asWord();
            if (option.equals("auth") && next + 2 < request.size()) {
                auth = next;
                next += 3;
            } else if (option.equals("setname") && next + 1 < request.size()) {
                setName(request.get(next + 1));
                next += 2;
            } else {
                throw new CommandError(
                        "ERR Syntax error in HELLO option '" + request.get(next).excerpt() + "'");
            }
        }
        if (auth > 0) {
            authenticate(request.get(auth + 1), request.get(auth + 2));
        }
        requirePassword(
                "HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass>"
                        + " option can be used to authenticate the client and select the RESP protocol version at the same time");
        protocol = wanted;
        return greeting();
    }

    /** No command shows a client's name, so it is only checked. */
    static Reply setName(Bytes name) {
        return requirePlain("Client names", name);
    }

    static Reply setInfo(Bytes attribute, Bytes value) {
        if (!List.of("lib-name", "lib-ver").contains(attribute.asWord())) {
            throw new CommandError("ERR Unrecognized option '" + attribute.excerpt() + "'");
        }
        return requirePlain(attribute.excerpt(), value);
    }

    static Reply info(List<Bytes> sections) {
        List<String> wanted = sections.stream().map(Bytes::asWord).toList();
        boolean all = wanted.isEmpty() || !Collections.disjoint(wanted, List.of("all", "default", "everything"));
        return new Reply.Verbatim(Bytes.utf8(INFO_SECTIONS.stream()
                .filter(section -> all
                        || wanted.contains(
                                section.substring(2, section.indexOf('\r')).toLowerCase(Locale.ROOT)))
                .collect(Collectors.joining("\r\n"))));
    }

    private void authenticate(Bytes user, Bytes password) {
        boolean accepted = passwords == null || passwords.accepts(password);
        if (!accepted || !user.equals(DEFAULT_USER)) {
            throw new Refusal(
                    Refusal.Kind.WRONG_PASSWORD,
                    user.equals(DEFAULT_USER) ? "the user default" : "another user than default",
                    "invalid username-password pair or user is disabled.");
        }
        authenticated = true;
    }

    private Reply greeting() {
        List<Reply> pairs = new ArrayList<>();
        BiConsumer<String, Reply> add = (name, value) -> pairs.addAll(List.of(Reply.bulk(name), value));
        add.accept("server", Reply.bulk("redis"));
        add.accept("version", Reply.bulk(VERSION));
        add.accept("proto", Reply.of(protocol == Protocol.RESP2 ? 2 : 3));
        add.accept("id", Reply.of(id));
        add.accept("mode", Reply.bulk("standalone"));
        add.accept("role", Reply.bulk("master"));
        add.accept("modules", new Reply.Array(List.of()));
        return new Reply.Pairs(pairs);
    }

    private static Protocol protocolNamed(Bytes version) {
        long number = version.asNumber()
                .orElseThrow(() -> new CommandError("ERR Protocol version is not an integer or out of range"));
        if (number != 2 && number != 3) {
            throw new CommandError("NOPROTO unsupported protocol version");
        }
        return number == 2 ? Protocol.RESP2 : Protocol.RESP3;
    }

    private static Reply requirePlain(String what, Bytes text) {
        for (byte each : text.array()) {
            if (each < '!' || each > '~') {
                throw new CommandError("ERR " + what + " cannot contain spaces, newlines or special characters.");
            }
        }
        return Reply.OK;
    }
}
