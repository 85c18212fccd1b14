package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostPortTest {
    @Test
    void validAddressesAreReadAndWritten() {
        for (String text : List.of(
                "127.0.0.1:7400",
                "db-4.example.org:7401",
                "db4.:7401",
                "kv_4:7401",
                "_kv.x:7401",
                "4kv:7401",
                "127.1:7401",
                "[::1]:7400",
                "[fe80::1%eth0]:7401",
                "[2001:db8:0:1:2:3:4:5]:65535",
                "[1:2:3:4:5:6:7::]:1",
                "[::ffff:10.0.0.1]:1")) {
            assertThat(HostPort.parseForOthers(text)).hasToString(text);
        }
    }

    @Test
    void invalidAddressesAreRefusedWithTheReason() {
        Map.ofEntries(
                        Map.entry("10.0.0.256:7401", "is not a valid IPv4 address"),
                        Map.entry("10.0.0.2.:7401", "is not a valid IPv4 address"),
                        Map.entry("1.2.3.4.5:7401", "is not a valid IPv4 address"),
                        Map.entry("db.5:7401", "is not a valid IPv4 address"),
                        Map.entry("99999999999:7401", "is not a valid IPv4 address"),
                        Map.entry(":7401", "is not host:port"),
                        Map.entry("", "is not host:port"),
                        Map.entry("kv4", "is not host:port"),
                        Map.entry("kv4:", "is not host:port"),
                        Map.entry("kv4:x", "is not host:port"),
                        Map.entry("kv4:-1", "is not host:port"),
                        Map.entry("kv4:65536", "is not host:port"),
                        Map.entry("::1:7401", "write IPv6 as [::1]:7400"),
                        Map.entry("[]:7401", "is not a valid IPv6 address"),
                        Map.entry("[::1::]:7401", "is not a valid IPv6 address"),
                        Map.entry("[1:2:3:4:5:6:7]:7401", "is not a valid IPv6 address"),
                        Map.entry("[1:2:3:4:5:6:7:8::]:7401", "is not a valid IPv6 address"),
                        Map.entry("[10.0.0.1]:7401", "is not a valid IPv6 address"),
                        Map.entry("[::10.0.0.256]:7401", "is not a valid IPv6 address"),
                        Map.entry("[kv4]:7401", "is not a valid IPv6 address"),
                        Map.entry("[fe80::1%]:7401", "no network interface"),
                        Map.entry("kv 4:7401", "characters other than"),
                        Map.entry(" kv4:7401", "characters other than"),
                        Map.entry("kv4/x:7401", "characters other than"),
                        Map.entry("user@kv4:7401", "characters other than"),
                        Map.entry("k\u00f6ln:7401", "characters other than"),
                        Map.entry("kv4\n:7401", "characters other than"),
                        Map.entry("kv..4:7401", "an empty label"),
                        Map.entry("x".repeat(64) + ":7401", "64 characters"),
                        Map.entry("x.".repeat(200) + "x:7401", "at most 255"))
                .forEach((text, reason) -> assertThatThrownBy(() -> HostPort.parse(text))
                        .as(text)
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(reason));
    }

    @Test
    void wildcardAddressesAreRefusedForOtherNodes() {
        for (String text : List.of(
                "0.0.0.0:7401",
                "0:7401",
                "[::]:7401",
                "[0:0:0:0:0:0:0:0]:7401",
                "[::0.0.0.0]:7401",
                "[::ffff:0.0.0.0]:1")) {
            assertThat(HostPort.parse(text).isEverywhere()).as(text).isTrue();
            assertThatThrownBy(() -> HostPort.parseForOthers(text)).hasMessageContaining("reaches itself");
        }
        for (String text : List.of("224.0.0.1:7401", "255.255.255.255:7401", "[ff02::1]:7401")) {
            assertThatThrownBy(() -> HostPort.parseForOthers(text)).hasMessageContaining("multicast");
        }
        assertThatThrownBy(() -> HostPort.parseForOthers("kv4:0")).hasMessageContaining("any free port");
        for (String text : List.of("10.0.0.0:1", "[::1]:1", "0x:1", "00.example:1", "ff.example:1", "[ff::1]:1")) {
            assertThat(HostPort.parse(text).problemForOthers()).as(text).isNull();
        }
    }

    @Test
    void aNodeNamesItsUnusableAddress() {
        assertThat(new NodeAddresses("a:1", "a:2", "a:3").problem()).isNull();
        assertThat(new NodeAddresses("a:1", "10.0.0.256:2", "a:3").problem())
                .startsWith("peer address '10.0.0.256:2' is not a valid IPv4 address");
    }
}
