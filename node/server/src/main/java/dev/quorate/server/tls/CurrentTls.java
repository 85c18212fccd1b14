package dev.quorate.server.tls;

import dev.quorate.core.ring.ClusterLink;
import dev.quorate.server.config.Machine;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the node's certificate up to date: a thread of its own reloads changed files and renews. Files that do not fit leave the former ones in use. */
final class CurrentTls {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentTls.class);
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(15);

    private final CertificateFiles files;
    private final CertificateClock clock;
    private final CertificateTime time;
    private final Thread watcher = Daemons.thread("tls-reload", this::watch);
    private final Thread resolver;
    private final boolean lacksNames;
    private volatile List<String> lateNames = List.of();
    private volatile TlsContexts contexts;
    private volatile String problem = "";

    CurrentTls(NodeSettings settings, CertificateClock clock) throws IOException {
        this.files = new CertificateFiles(settings);
        this.clock = clock;
        this.time = new CertificateTime(clock.machine());
        this.contexts = new TlsContexts(files.load(time.instant()), List.of(), time);
        this.lacksNames = contexts.own.isSelfIssued()
                && settings.machine()
                        .filter(machine -> !machine.isFullyResolved())
                        .isPresent();
        this.resolver =
                Daemons.thread("own-name", () -> resolve(settings.storage().directory()));
    }

    void start() {
        logRemarks();
        watcher.start();
        if (lacksNames) {
            resolver.start();
        }
    }

    void stop() {
        watcher.interrupt();
        resolver.interrupt();
    }

    CertificateTime time() {
        return time;
    }

    CertificateClock clock() {
        return clock;
    }

    TlsContexts contexts() {
        return contexts;
    }

    synchronized void trust(List<ClusterLink> links) {
        contexts = new TlsContexts(contexts.own, links, time);
    }

    private synchronized void present(NodeCertificate certificate) {
        contexts = new TlsContexts(certificate, contexts.links, time);
        LOG.info(
                "new connections use the certificate {}, valid until {}",
                certificate.credential(),
                certificate.credential().end());
    }

    /** An unrelated authority would cut off all clients and peers, unless the certificate in use has ended anyway. */
    private void adopt(NodeCertificate changed) {
        if (!changed.isRelatedTo(contexts.own, time.instant()) && time.instant().isBefore(contexts.own.end())) {
            throw new IllegalArgumentException("tls.ca now holds an unrelated CA, "
                    + changed.anchor().getSubjectX500Principal()
                    + ", which would cut off clients and other nodes. Put the former file back before the next restart,"
                    + " which would adopt this one. To change the CA, see docs/operate/security.md");
        }
        present(changed);
        logRemarks();
    }

    private void logRemarks() {
        contexts.own.remarks(time.instant()).forEach(remark -> LOG.warn("{}", remark));
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(clock.reloadInterval().toMillis());
                look();
            }
        } catch (InterruptedException stopped) {
            // The node stops.
        }
    }

    /** DNS may start after the node. A look-up can hang, so it has a thread of its own. */
    private void resolve(Path directory) {
        try {
            Machine machine;
            do {
                Thread.sleep(LOOKUP_INTERVAL.toMillis());
                machine = Machine.find(directory);
                learn(machine);
            } while (!machine.isFullyResolved());
        } catch (InterruptedException stopped) {
            // The node stops.
        }
    }

    /** The next {@link #look} adds the machine's names to the certificate. */
    void learn(Machine machine) {
        lateNames = machine.names();
    }

    void look() {
        Instant now = time.instant();
        try {
            NodeCertificate renewed = files.renewed(contexts.own, lateNames, time.earlier(), time.later());
            if (!renewed.equals(contexts.own)) {
                present(renewed);
            }
            files.reloadIfChanged(now, this::adopt);
            problem = "";
        } catch (IOException | RuntimeException unusable) {
            String words = "the node keeps its former certificates: " + unusable.getMessage();
            if (!words.equals(problem) && !Thread.currentThread().isInterrupted()) {
                LOG.warn("{}", words);
            }
            problem = words;
        }
    }

    long secondsLeft() {
        return Math.max(0, Duration.between(time.instant(), contexts.own.end()).toSeconds());
    }

    /** What an operator has to do about the certificates. */
    List<String> warnings() {
        return Stream.concat(contexts.own.warnings(time.instant()).stream(), Stream.of(problem))
                .filter(warning -> !warning.isEmpty())
                .toList();
    }
}
