package dev.quorate.server.store;

import java.util.Map;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;

/**
 * Gives the calls to STS the proxy and the CA of the node's environment. To assume the role of a pod or a profile, the SDK builds a client of its own, and
 * takes its HTTP client from the service that a system property names. It creates this class by reflection, so that is public.
 */
public final class S3RoleHttpService implements SdkHttpService {
    /** An operator's own choice of the service stays. */
    static void install() {
        System.getProperties()
                .putIfAbsent(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), S3RoleHttpService.class.getName());
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        Map<String, String> environment = System.getenv();
        try {
            // A variable of another form is meant for other programs, or the store's own client has refused it.
            return S3Clients.forHttps(
                    HttpsProxy.of(environment).filter(HttpsProxy::isUsable),
                    environment.getOrDefault(S3Clients.CA_BUNDLE, ""));
        } catch (StoreException unusable) {
            throw SdkClientException.create(unusable.finding(), unusable);
        }
    }
}
