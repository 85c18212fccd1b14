package dev.quorate.cli.autoscale;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An API server on loopback with one StatefulSet, whose pods are nodes of a model. It keeps versions, ordinals and volumes. */
final class MockKubernetes implements AutoCloseable {
    private static final String PATH = "/apis/apps/v1/namespaces/data/statefulsets/quorate/scale";

    /** By ordinal, the node whose data is on the volume. */
    final Map<Integer, ModelCluster.Node> volumes = new TreeMap<>();
    /** Each time that a request removed a pod whose node was a member. */
    final List<String> violations = new CopyOnWriteArrayList<>();

    volatile String token = "first";
    volatile boolean mayPatch = true;
    /** Whether it sends the headers of an answer and then stalls. */
    volatile boolean slow;
    /** Whether it makes a change, sends the headers of the answer, and closes the connection. */
    volatile boolean losesAnswers;
    /** Whether somebody else changes the StatefulSet after each GET. */
    volatile boolean contested;

    private final ModelCluster cluster;
    private final HttpsServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private int replicas;
    private int version;

    MockKubernetes(ModelCluster cluster, Authority authority) throws IOException, GeneralSecurityException {
        this.cluster = cluster;
        Credential own = authority.issueNode(List.of("127.0.0.1"), Instant.now());
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("server", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** What a pod gets. */
    Map<String, String> environment() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.getAddress().getPort()));
    }

    synchronized int replicas() {
        return replicas;
    }

    /** A pod on the volume of a member is that member; on any other, it joins as a new node. */
    synchronized void resize(int pods) {
        for (int ordinal = pods; ordinal < replicas; ordinal++) {
            volumes.get(ordinal).died = cluster.now;
        }
        for (int ordinal = replicas; ordinal < pods; ordinal++) {
            ModelCluster.Node former = volumes.get(ordinal);
            if (former != null && former.isActive()) {
                former.died = null;
            } else {
                volumes.put(
                        ordinal,
                        cluster.add("quorate-" + ordinal + ".quorate.data.svc", MemberStatus.MEMBER_STATUS_JOINING));
            }
        }
        replicas = pods;
        version++;
    }

    private record Answer(int status, String body) {
        static Answer error(int status, String message) {
            return new Answer(status, "{\"kind\":\"Status\",\"message\":\"" + message + "\"}");
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer =
                    answer(exchange, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            if (losesAnswers && exchange.getRequestMethod().equals("PATCH")) {
                exchange.getResponseBody().flush();
                throw new IOException("the answer is lost");
            }
            if (slow) {
                exchange.getResponseBody().flush();
                closed.await();
            }
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized Answer answer(HttpExchange exchange, String body) {
        if (!("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            return Answer.error(401, "Unauthorized");
        }
        if (!exchange.getRequestURI().getPath().equals(PATH)) {
            return Answer.error(404, "not found");
        }
        if (exchange.getRequestMethod().equals("PATCH")) {
            if (!mayPatch) {
                return Answer.error(403, "cannot patch resource statefulsets/scale");
            }
            if (!"application/merge-patch+json"
                    .equals(exchange.getRequestHeaders().getFirst("Content-Type"))) {
                return Answer.error(415, "unsupported media type");
            }
            JsonObject patch = JsonParser.parseString(body).getAsJsonObject();
            if (!patch.getAsJsonObject("metadata")
                    .get("resourceVersion")
                    .getAsString()
                    .equals("v" + version)) {
                return Answer.error(409, "the object has been modified");
            }
            int pods = patch.getAsJsonObject("spec").get("replicas").getAsInt();
            IntStream.range(pods, replicas)
                    .filter(ordinal -> volumes.get(ordinal).isActive())
                    .forEach(ordinal -> violations.add("quorate-" + ordinal));
            resize(pods);
        }
        String spec = replicas == 0 ? "{}" : "{\"replicas\":" + replicas + "}";
        Answer scale = new Answer(
                200,
                "{\"kind\":\"Scale\",\"metadata\":{\"resourceVersion\":\"v" + version + "\"},\"spec\":" + spec + "}");
        version += contested ? 1 : 0;
        return scale;
    }

    @Override
    public void close() {
        if (closed.getCount() > 0) {
            closed.countDown();
            server.stop(0);
            threads.shutdownNow();
        }
    }
}
