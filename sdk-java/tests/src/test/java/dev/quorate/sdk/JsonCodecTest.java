package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonCodecTest {
    record Session(String user, long visits, Instant since) {}

    private final ValueShape<Session> shape = new ValueShape<>("default", Codec.json(Session.class), null);

    private Session decode(String json) {
        return shape.decode(Codec.utf8().encode(json));
    }

    @Test
    void storesARecordAsPlainJson() {
        Session session = new Session("zoë", Long.MAX_VALUE, Instant.EPOCH);
        String json = "{\"user\":\"zoë\",\"visits\":9223372036854775807,\"since\":\"1970-01-01T00:00:00Z\"}";

        assertThat(Codec.utf8().decode(shape.encode(session))).isEqualTo(json);
        assertThat(decode(json)).isEqualTo(session);
    }

    @Test
    void readsWhatOlderAndNewerProgramsWrote() {
        assertThat(decode("{\"user\":\"alice\",\"theme\":\"dark\"}")).isEqualTo(new Session("alice", 0, null));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    interface Shape {}

    record Circle(long id, double radius) implements Shape {}

    @SuppressWarnings("ArrayRecordComponent") // Jackson reads arrays of primitives by itself.
    record Numbers(
            long whole,
            Integer boxed,
            OptionalLong optional,
            double wide,
            float narrow,
            long[] wholes,
            double[] wides,
            List<Double> list,
            Map<String, Object> any,
            Shape shape) {}

    private static Numbers numbers(String json) {
        return Codec.json(Numbers.class).decode(Codec.utf8().encode(json.replace('\'', '"')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'whole':1.5}",
                "{'whole':9007199254740993.0}",
                "{'boxed':1e-3}",
                "{'optional':1.5}",
                "{'wide':9007199254740993}",
                "{'wide':1152921504606846976}",
                "{'wide':1e400}",
                "{'narrow':16777217}",
                "{'narrow':1e39}",
                "{'wholes':[1,2.5]}",
                "{'wides':[1,-9007199254740993]}",
                "{'list':[9007199254740993]}",
                "{'any':{'a':[1e400]}}",
                "{'shape':{'radius':9007199254740993,'type':'circle'}}",
                "{'shape':{'id':1.5,'type':'circle'}}"
            })
    void refusesANumberThatItsTypeWouldChange(String json) {
        assertThatThrownBy(() -> numbers(json)).hasMessageContaining("cannot hold");
    }

    @Test
    void readsEachNumberThatItsTypeHolds() {
        Numbers read = numbers("""
                {'whole':5.0,'boxed':1e3,'wide':1152921504606847000,'narrow':10000000000,'wholes':[9007199254740993],'wides':[0.10000000000000001,3],
                 'any':{'id':9007199254740993,'rate':0.5},'shape':{'id':9007199254740993,'radius':0.25,'type':'circle'}}""");

        assertThat(List.<Object>of(read.whole(), read.boxed(), read.wide(), read.narrow()))
                .containsExactly(5L, 1000, 0x1p60, 1e10f);
        assertThat(List.of(
                        read.optional(),
                        numbers("{'optional':null}").optional(),
                        numbers("{'optional':7}").optional()))
                .containsExactly(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.of(7));
        assertThat(read.wholes()).containsExactly(9007199254740993L);
        assertThat(read.wides()).containsExactly(0.1, 3);
        assertThat(read.any()).isEqualTo(Map.of("id", 9007199254740993L, "rate", 0.5));
        assertThat(read.shape()).isEqualTo(new Circle(9007199254740993L, 0.25));
    }

    @Test
    void followsTheSharedVectors() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../../integration-tests/sdk-conformance/json-vectors.txt"));
        assertThat(lines).hasSizeGreaterThan(20);
        for (String line : lines.subList(1, lines.size())) {
            String[] row = line.split(" \\| ", -1);
            byte[] encoded = Codec.utf8().encode(row[1]);
            List<UnknownMembers.Version<byte[]>> siblings = new ArrayList<>();
            for (int at = 3; at < row.length; at += 2) {
                siblings.add(new UnknownMembers.Version<>(
                        Codec.utf8().encode(row[at]), Codec.utf8().encode(row[at + 1])));
            }
            if (row[2].equals("fails")) {
                assertThatThrownBy(() -> UnknownMembers.restore(encoded, siblings), row[0])
                        .hasMessageContaining("changed array");
            } else {
                assertThat(Codec.utf8().decode(UnknownMembers.restore(encoded, siblings)))
                        .as(row[0])
                        .isEqualTo(row[2]);
            }
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Address(@JsonAlias("town") String city) {}

    @Test
    void anUnknownMemberMustNotUndoAChange() {
        ValueShape<Address> addresses = new ValueShape<>("default", Codec.json(Address.class), null);
        List<ByteString> stored = List.of(ByteString.copyFromUtf8("\ufeff {\"town\":\"Oslo\",\"\\\"\\n\":1}"));

        assertThat(Codec.utf8().decode(addresses.encode(new Address("Rome"), stored)))
                .isEqualTo("{\"town\":\"Oslo\",\"\\\"\\u000a\":1,\"city\":\"Rome\"}");
        assertThatThrownBy(() -> addresses.encode(new Address(null), stored))
                .hasMessageContainingAll("would change the value", "droppingUnknown");
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Letter(String city, String street) {
        @Override
        public String city() {
            return city.strip();
        }
    }

    @Test
    void aChangeMayCompleteAValueThatTheCodecRefusesToWrite() {
        ValueShape<Letter> letters = new ValueShape<>("default", Codec.json(Letter.class), null);
        Letter toRome = new Letter("Rome", null);

        assertThat(Codec.utf8().decode(letters.encode(toRome, List.of(ByteString.copyFromUtf8("{\"zip\":150}")))))
                .isEqualTo("{\"zip\":150,\"city\":\"Rome\"}");
        assertThatThrownBy(() -> letters.encode(toRome, List.of(ByteString.copyFromUtf8("{\"street\":\"A\"}"))))
                .hasMessageContaining("would change the value");
    }

    @Test
    void aPutOfWhatWasReadKeepsUnknownMembersAndAPlainPutReplacesThem() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> texts = client.bucket("default", Codec.utf8());
            Bucket<Address> addresses = client.bucket("default", Codec.json(Address.class));
            texts.put("k", "{\"city\":\"Oslo\",\"zip\":150}");

            Versioned<Address> written = addresses.put("k", addresses.get("k").with(new Address("Rome")));
            addresses.putAsync("k", written.with(new Address("Bern"))).join();
            assertThat(texts.get("k").value()).isEqualTo("{\"zip\":150,\"city\":\"Bern\"}");

            addresses.put("k", new Address("Graz"));
            assertThat(texts.get("k").value()).isEqualTo("{\"city\":\"Graz\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "{\"a\"",
                "{\"a\":1,}",
                "{,}",
                "[1 2]",
                "[1,]",
                "[\"\\u12\"]",
                "[\"a",
                "1 1",
                "-",
                "[tru]"
            })
    void takesNoOtherFormatForJson(String text) {
        assertThat(JsonTree.parse(Codec.utf8().encode(text))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{} {}", "[]", "null"})
    void refusesAnythingButOneValueOfTheType(String json) {
        assertThat(catchThrowableOfType(QuorateException.class, () -> decode(json))
                        .reason())
                .isEqualTo(QuorateException.Reason.CODEC_FAILED);
    }
}
