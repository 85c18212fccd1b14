package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster on this machine, with real sockets and files. Closing it ends all nodes. The plan says whether they are processes or run in this JVM:
 *
 * <pre>{@code
 * Cluster.start(folder, ClusterPlan.of(3, seed).inThisJvm());        // own settings, files, metrics or ring
 * Cluster.start(folder, ClusterPlan.of(3, seed).inThisJvmExcept(3)); // the test kills or pauses n3
 * Cluster.start(folder, ClusterPlan.of(3, seed));                    // three processes
 * }</pre>
 *
 * A test that needs only the wire, a command or a client takes the {@link SharedCluster}.
 */
public final class Cluster implements AutoCloseable {
    private final ClusterPlan plan;
    private final List<ClusterNode> nodes;
    private final List<ClusterNode> former = new CopyOnWriteArrayList<>();
    private final Links links;
    private final @Nullable Operator operator;
    private boolean founded;

    private Cluster(ClusterPlan plan, List<ClusterNode> nodes, Links links, @Nullable Operator operator) {
        this.plan = plan;
        this.nodes = new CopyOnWriteArrayList<>(nodes);
        this.links = links;
        this.operator = operator;
    }

    /** Writes the files; starts no node. */
    public static Cluster prepare(Path folder, ClusterPlan plan) throws IOException {
        // Seeds number the founders in the order of their peer addresses.
        List<Integer> peerPorts =
                Stream.generate(FreePorts::next).limit(plan.nodes()).sorted().toList();
        List<ClusterNode> nodes = IntStream.rangeClosed(1, plan.nodes())
                .mapToObj(number -> new ClusterNode(
                        number,
                        folder.resolve("n" + number),
                        peerPorts.get(number - 1),
                        plan.isProcess().test(number)))
                .toList();
        Operator operator = plan.shape() == ClusterPlan.Shape.PRODUCTION
                ? Operator.withNewAuthority(folder.resolve("operator"))
                : null;
        Cluster cluster = new Cluster(plan, nodes, Links.between(nodes, plan.proxied()), operator);
        for (int number = 1; number <= plan.nodes(); number++) {
            cluster.configure(number, plan);
        }
        NodeLogs.watch(cluster);
        return cluster;
    }

    /** Starts all nodes, and waits until each reaches every other and the cluster has the shape of the plan. */
    public static Cluster start(Path folder, ClusterPlan plan) throws IOException {
        Cluster cluster = prepare(folder, plan);
        try {
            cluster.start();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failed) {
            cluster.close();
            throw failed;
        }
    }

    /** The first start raises the level to the latest that the nodes' release has. */
    public void start() throws IOException {
        for (ClusterNode node : nodes) {
            node.start();
        }
        if (!founded && plan.foundsThroughSeeds()) {
            administer(
                    "cluster",
                    "init",
                    "--nodes=" + plan.nodes(),
                    "--replicas=" + plan.replicas(),
                    "--slots=" + plan.slots(),
                    "--wait=" + Patience.LIMIT.toSeconds() + "s");
        }
        awaitAllHaveMet();
        if (!founded && !plan.foundsThroughSeeds()) {
            upgrade();
        }
        if (!founded && operator != null) {
            admitOnlyTheUser();
        }
        founded = true;
    }

    /** Starts all nodes and waits until they have met, but leaves the level and the users as they are. */
    public void startWithoutUpgrade() throws IOException {
        founded = true;
        start();
    }

    private void admitOnlyTheUser() {
        if (!plan.foundsThroughSeeds()) {
            Ended secured = StalledPeers.outlast(() -> kvctl("cluster", "secure"));
            assertThat(secured.exitCode()).as("%s", secured).isZero();
            administer("user", "rm", "anonymous");
        }
        operator().addUser(seeds());
        Polls.sparingly("all nodes know the user")
                .ignoreException(StatusRuntimeException.class)
                .until(() -> nodes.stream().allMatch(node -> node.users().equals(List.of(Operator.USER))));
    }

    private void awaitAllHaveMet() {
        awaitReady();
        // New nodes answer no reads before all have met, since they could be nodes with wiped disks.
        Polls.sparingly("all nodes have met")
                .until(() ->
                        nodes.stream().allMatch(node -> node.status().getState().equals("READY")));
    }

    /** Stops a node in good order, starts it with that release, and waits until all nodes reach each other. */
    public void restartWith(ClusterNode node, String release) throws IOException, InterruptedException {
        restartWith(node, release, () -> {});
    }

    /** @param whileDown demands progress of the clients, for a cluster under load */
    public void restartWith(ClusterNode node, String release, Runnable whileDown)
            throws IOException, InterruptedException {
        assertThat(node.stop()).as("exit code of %s", node.id()).isZero();
        whileDown.run();
        node.install(release);
        node.start();
        awaitReady();
    }

    /** Restarts a node of this JVM as a process, so that the test can kill it. */
    public void restartAsProcess(ClusterNode node) throws IOException, InterruptedException {
        node.moveIntoAProcess();
        restartWith(node, Programs.THIS_RELEASE);
    }

    /** Restarts a node with this release in this JVM, for a test that needs its process no more. */
    public void restartInThisJvm(ClusterNode node) throws IOException, InterruptedException {
        node.moveIntoThisJvm();
        restartWith(node, Programs.THIS_RELEASE);
    }

    /** Raises the level, and waits until all nodes have it. */
    public void upgrade() {
        int level = StalledPeers.answerOf(() ->
                        Changes.ask(node(1), stub -> stub.upgradeCluster(UpgradeClusterRequest.getDefaultInstance())))
                .getLevel();
        Polls.sparingly("all nodes have level " + level)
                .until(() -> nodes.stream().allMatch(node -> node.cluster().getLevel() == level));
    }

    /** Writes another configuration for one node. */
    public void configure(int number, ClusterPlan its) throws IOException {
        configure(node(number), its.yaml(this, number));
    }

    private void configure(ClusterNode node, String yaml) throws IOException {
        if (operator != null) {
            node.askedWith(operator.authority());
        }
        Files.createDirectories(node.folder());
        Files.writeString(node.configuration(), yaml);
        Files.setPosixFilePermissions(node.configuration(), PosixFilePermissions.fromString("rw-------"));
    }

    /** Starts one more node and waits until it has joined. It owns no data yet. */
    public ClusterNode join(double weight) throws IOException {
        return join(weight, "");
    }

    /** @param token for a cluster without TLS, where no certificate admits the node */
    public ClusterNode join(double weight, String token) throws IOException {
        int number = 1
                + Stream.concat(nodes.stream(), former.stream())
                        .mapToInt(ClusterNode::number)
                        .max()
                        .orElse(0);
        Path folder = node(1).folder().resolveSibling("n" + number);
        ClusterNode newcomer = new ClusterNode(
                number, folder, FreePorts.next(), plan.isProcess().test(number));
        configure(newcomer, plan.yamlOfNewcomer(this, newcomer, weight, token));
        newcomer.start();
        nodes.add(newcomer);
        awaitReady();
        return newcomer;
    }

    /** Excludes a node that has left or was replaced from later checks. */
    public void forget(ClusterNode gone) {
        nodes.remove(gone);
        former.add(gone);
    }

    /** All nodes, those that have left or were replaced included. */
    List<ClusterNode> everStarted() {
        return Stream.concat(nodes.stream(), former.stream()).toList();
    }

    public ClusterPlan plan() {
        return plan;
    }

    public List<ClusterNode> nodes() {
        return nodes;
    }

    /** Disturbs the links between the nodes. */
    public Links links() {
        return links;
    }

    /** The address at which a client beside one node reaches another. */
    String clientAddress(int seenBy, ClusterNode node) {
        return links.proxied(Links.Port.CLIENT, seenBy, node.number())
                .map(port -> "127.0.0.1:" + port)
                .orElse(node.clientAddress());
    }

    /** The address at which one node reaches another. */
    String peerAddress(int seenBy, ClusterNode node) {
        return "127.0.0.1:"
                + links.proxied(Links.Port.PEER, seenBy, node.number()).orElse(node.peerPort());
    }

    /** Counted from 1, as the ids are. */
    public ClusterNode node(int number) {
        return nodes.stream()
                .filter(node -> node.number() == number)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until every living node serves clients and reaches every other living one. */
    public void awaitReady() {
        awaitReady(nodes.stream().filter(ClusterNode::alive).toList());
    }

    public void awaitReady(List<ClusterNode> expected) {
        List<String> ids = expected.stream().map(ClusterNode::id).toList();
        List<ClusterNode> waiting = new ArrayList<>(expected);
        Polls.sparingly("readiness of " + ids).until(() -> {
            for (ClusterNode node : waiting) {
                if (!node.alive()) {
                    throw new AssertionError(node.id() + " ended instead of getting ready:\n" + node.logTail());
                }
            }
            waiting.removeIf(node -> node.reaches(ids));
            return waiting.isEmpty();
        });
    }

    /** The sum of a metric without labels over all nodes. */
    public double sum(String metric) {
        return nodes.stream().mapToDouble(node -> node.metric(metric)).sum();
    }

    /** The client addresses of all nodes. */
    public String seeds() {
        return nodes.stream().map(ClusterNode::clientAddress).collect(Collectors.joining(","));
    }

    /** The client addresses of these nodes. */
    public String seeds(List<Integer> numbers) {
        return numbers.stream().map(number -> node(number).clientAddress()).collect(Collectors.joining(","));
    }

    /** For filling and checking, which must not fail because the machine is busy. */
    public QuorateClient client() {
        return patientBuilder().build();
    }

    /** The settings of {@link #client}. */
    public QuorateClient.Builder patientBuilder() {
        return authorize(Starvation.patientClient().seeds(seeds()));
    }

    /** For tests of what an application notices of a fault within its usual deadline. */
    public QuorateClient clientWithDefaults() {
        return authorize(QuorateClient.builder().seeds(seeds())).build();
    }

    /** Adds the authority and the token, if the cluster requires them. */
    public QuorateClient.Builder authorize(QuorateClient.Builder client) {
        return operator == null ? client : operator.authorize(client);
    }

    public Operator operator() {
        if (operator == null) {
            throw new IllegalStateException("the plan of this cluster has no TLS");
        }
        return operator;
    }

    /** Runs kvctl as an administrator. */
    public Ended kvctl(String... arguments) {
        return operator().kvctl(seeds(), arguments);
    }

    /** The same for a command that must succeed. */
    public void administer(String... arguments) {
        operator().succeeds(seeds(), arguments);
    }

    /** Runs {@code kvctl bucket create} with these options, and waits until all living nodes know the bucket. */
    public void createBucket(String name, String... options) {
        administer(Stream.concat(Stream.of("bucket", "create", name), Stream.of(options))
                .toArray(String[]::new));
        Polls.sparingly("all nodes know the bucket " + name)
                .until(() -> nodes.stream()
                        .filter(ClusterNode::alive)
                        .allMatch(node -> node.buckets().contains(name)));
    }

    @Override
    public void close() {
        everStarted().forEach(ClusterNode::abandon);
        try {
            for (ClusterNode node : everStarted()) {
                if (node.alive()) {
                    node.awaitEnd();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            links.close();
        }
    }
}
