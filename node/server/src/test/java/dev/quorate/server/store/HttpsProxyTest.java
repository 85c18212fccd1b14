package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpsProxyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|https://s3.example.com|true",
                "''|http://s3.example.com|false",
                "*|https://s3.example.com|false",
                "other, EXAMPLE.com|https://s3.example.com|false",
                ".example.com|https://example.com|false",
                "*.example.com|https://bucket.s3.example.com|false",
                "ample.com,|https://s3.example.com|true",
                "example.com:9000|https://s3.example.com:9000|false",
                "example.com:9000|https://s3.example.com|true",
                "10.0.0.0/8|https://10.1.2.3:9000|false",
                "10.0.0.0/16,2.3|https://10.1.2.3|true",
                "::1|https://[::1]:9000|false"
            })
    void isUsedForHttpsAddressesThatAreNoException(String exceptions, String target, boolean used) {
        HttpsProxy proxy = HttpsProxy.of(Map.of("HTTPS_PROXY", "proxy:3128", "no_proxy", exceptions))
                .orElseThrow();

        assertThat(proxy.isUsedFor(URI.create(target))).isEqualTo(used);
    }

    /** Connecting sends no request. */
    @Test
    @Tag("full")
    void anUnusableProxyIsIgnoredIfTheRegionAtAmazonIsAnException() throws StoreException {
        StoreSettings settings = new StoreSettings(
                "s3://backups/quorate",
                Optional.empty(),
                Optional.of("eu-west-1"),
                Optional.of(new StoreSettings.AccessKey("id", "secret")),
                Optional.empty(),
                1,
                1,
                Duration.ofSeconds(1));
        String proxy = "socks5://127.0.0.1:1080";

        S3Store.connect(settings, Map.of("HTTPS_PROXY", proxy, "NO_PROXY", "s3.eu-west-1.amazonaws.com"))
                .close();
        assertThatThrownBy(() -> S3Store.connect(settings, Map.of("HTTPS_PROXY", proxy)))
                .hasMessageContaining("add backups.s3.eu-west-1.amazonaws.com to NO_PROXY");
    }

    @Test
    void prefersTheLowerCaseAndIgnoresAnEmptyVariable() {
        assertThat(HttpsProxy.of(Map.of("https_proxy", "http://lower/", "HTTPS_PROXY", "http://upper:1")))
                .map(HttpsProxy::toString)
                .contains("lower:80");
        assertThat(HttpsProxy.of(Map.of("HTTPS_PROXY", " "))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"socks5://user:secret@proxy:1080", "http://user:secret word@proxy", "user:secret@proxy:99999"})
    void refusesAnotherFormWithoutRepeatingIt(String address) {
        assertThatThrownBy(() -> HttpsProxy.of(Map.of("HTTPS_PROXY", address))
                        .orElseThrow()
                        .requireUsableFor(URI.create("https://s3.example.com")))
                .hasMessageContaining("HTTPS_PROXY is not of the form")
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }
}
