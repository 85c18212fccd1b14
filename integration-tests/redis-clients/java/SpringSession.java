package example;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Base64;
import java.util.Map;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A login and a logout with Spring Security, whose sessions Spring Session keeps in Redis. The login renames the session's key. */
@EnableAutoConfiguration
@RestController
public class SpringSession {
    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .formLogin(Customizer.withDefaults())
                .csrf(csrf -> csrf.disable())
                .build();
    }

    @GetMapping("/")
    String name(Principal user) {
        return user.getName();
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of(
                "spring.data.redis.url", System.getenv("REDIS_URL"),
                "server.address", "127.0.0.1",
                "server.port", "0",
                "spring.security.user.name", "alice",
                "spring.security.user.password", "secret",
                "spring.main.banner-mode", "off",
                "logging.level.root", "warn");
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(SpringSession.class)
                .properties(settings)
                .run()) {
            String site = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
            check(site, context.getBean(StringRedisTemplate.class));
        }
    }

    private static void check(String site, StringRedisTemplate redis) throws Exception {
        String before = cookie(visit(site + "/", "none=1", null));
        String after = cookie(visit(site + "/login", before, "username=alice&password=secret"));
        String id =
                new String(Base64.getDecoder().decode(after.substring("SESSION=".length())), StandardCharsets.UTF_8);
        assert redis.getExpire("spring:session:sessions:" + id) > 0 : "the session is not in Redis";
        assert visit(site + "/", after, null).body().equals("alice") : "not logged in";
        assert visit(site + "/", before, null).statusCode() == 302 : "the cookie from before the login works";

        visit(site + "/logout", after, "");
        assert visit(site + "/", after, null).statusCode() == 302 : "the cookie works after the logout";
    }

    /** @param form null for a GET */
    private static HttpResponse<String> visit(String url, String cookie, String form) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).header("Cookie", cookie).header("Accept", "text/html");
        if (form != null) {
            request.header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form));
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String cookie(HttpResponse<String> answer) {
        return answer.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    }
}
