package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class EntryFieldsTest {
    record Profile(String city) {}

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value).replace('"', '\'');
    }

    @Test
    void anEntryCanBePrintedAndReturnedAsJson() {
        Sibling<Profile> value =
                new Sibling<>(new Profile("Oslo"), "", Instant.EPOCH, Instant.parse("2030-01-01T00:00:00Z"));
        PartitionEntry<Profile> entry =
                PartitionEntry.of(SortKey.of(7), "a/7", Versioned.of(List.of(value), Context.EMPTY, 1L << 60));

        assertThat(json(new PartitionPage<>(List.of(entry), "next")))
                .isEqualTo("{'entries':[{'key':'a/7','sortKey':7,'value':{'city':'Oslo'},"
                        + "'version':'1152921504606846976','expiresAt':'2030-01-01T00:00:00.000Z'}],'cursor':'next'}");
        assertThat(entry.toString()).contains("sortKey=7", "Oslo");
    }

    @Test
    void severalValuesAreSiblingsAndAnAbsentKeyHasNone() {
        List<Sibling<byte[]>> values = List.of(
                new Sibling<>(new byte[] {'a'}, "", Instant.ofEpochSecond(1)),
                new Sibling<>(new byte[] {-1}, "", Instant.EPOCH));

        assertThat(json(ScanEntry.of("bob", Versioned.of(values, Context.EMPTY, 0))))
                .isEqualTo("{'key':'bob','siblings':['/w==','YQ==']}");
        assertThat(json(WatchEntry.of("gone", Versioned.absent()))).isEqualTo("{'key':'gone','present':false}");
    }

    @Test
    void anEntryThatCannotBeDecodedCanStillBePrinted() {
        ScanResponse.Entry.Builder listed = ScanResponse.Entry.newBuilder().setKey(ByteString.copyFromUtf8("views"));
        listed.addSiblingsBuilder().setValue(ByteString.copyFromUtf8("1_000"));
        ScanEntry<Long> broken =
                ScanEntry.listed(new ValueShape<>("default", Codec.integer(), null), listed.build(), '/', false);

        assertThat(broken.toString()).contains("views", "1_000");
        assertThatThrownBy(broken::toMap).isInstanceOf(QuorateException.class);
    }

    @Test
    void theEntryOfAWatchBecomesJsonEvenIfItCannotBeDecoded() {
        ScanResponse.Entry.Builder listed = ScanResponse.Entry.newBuilder().setKey(ByteString.copyFromUtf8("views"));
        listed.addSiblingsBuilder().setValue(ByteString.copyFromUtf8("1_000"));
        Versioned<Long> broken = ScanEntry.listed(
                        new ValueShape<>("default", Codec.integer(), null), listed.build(), '/', false)
                .versioned();

        assertThat(json(new WatchEntry<>(EntryKey.of("views"), true, () -> broken)))
                .contains("'key':'views'", "'error':", "'present':true");
    }

    @Test
    void theEntriesOfScansAndWatchesHaveBothPartsOfTheirKey() {
        assertThat(json(ScanEntry.of("a/b", SortKey.of(7), Versioned.of("v", Context.EMPTY))))
                .isEqualTo("{'key':'a%2Fb/00000000000000000007','partitionKey':'a/b','sortKey':7,'value':'v'}");
        assertThat(json(WatchEntry.of("5%", SortKey.of("x/y"), Versioned.absent())))
                .isEqualTo("{'key':'5%25/x/y','partitionKey':'5%','sortKey':'x/y','present':false}");
    }
}
