package dev.quorate.cli.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.kv.v1.BucketType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BucketSpecTest {
    @Test
    void aLinearizableBucketTakesIndexes() {
        Bucket bucket = BucketSpec.parseAll(
                        List.of("users:linearizable,index=by-city partition=city sort=age:number,index=by-id sort=id"))
                .get(0);

        assertThat(bucket.getIndexesList()).extracting(Index::getName).containsExactly("by-city", "by-id");
        assertThat(bucket.getIndexes(0).getSort(0).getPath()).isEqualTo("/age");
        assertThatThrownBy(() -> BucketSpec.parseAll(List.of("users,index=by-id sort=id")))
                .hasMessageContaining("the type siblings cannot have indexes");
        assertThatThrownBy(() -> BucketSpec.parseAll(List.of("users:linearizable,index=by-id srot=id")))
                .hasMessageContaining("'srot=id', which is neither");
    }

    @Test
    void aNameMayHaveATypeAndSettings() {
        List<Bucket> buckets = BucketSpec.parseAll(
                List.of("default", "prices:latest,ttl=1h,changes=1d", "carts,blind-writes=sibling", "default"));

        assertThat(buckets).extracting(Bucket::getName).containsExactly("default", "prices", "carts");
        assertThat(buckets).extracting(BucketSpec::isPlain).containsExactly(true, false, false);
        assertThat(buckets.get(1).getType()).isEqualTo(BucketType.BUCKET_TYPE_LATEST);
        assertThat(buckets.get(1).getSettings().getExpireAfter().getSeconds()).isEqualTo(3600);
        assertThat(buckets.get(1).getSettings().getChanges().getSeconds()).isEqualTo(86_400);
    }

    @Test
    void aSeparatorAloneNeedsMoreThanAFoundingFile() {
        Bucket bucket = BucketSpec.parseAll(List.of("chats,separator=0x2c")).get(0);

        assertThat(bucket.getSeparator().toStringUtf8()).isEqualTo(",");
        assertThat(BucketSpec.isPlain(bucket)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "carts:sets          | is not one of [siblings, latest, linearizable, counter, set]",
                ":set                | bucket name",
                "carts:set,views     | --views",
                "carts,ttl=soon      | is not a duration",
                "carts:set carts     | carts twice",
                "default:latest      | choose another name"
            })
    void aMistakeIsNamed(String words, String message) {
        assertThatThrownBy(() -> BucketSpec.parseAll(List.of(words.split(" "))))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
    }
}
