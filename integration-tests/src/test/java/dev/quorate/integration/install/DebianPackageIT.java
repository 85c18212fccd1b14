package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.docs.ReadmeCommands;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the Debian package with dpkg, uses it and purges it. The commands have their own mounts, network and processes, and their changes of the system
 * go into overlays, so the machine stays as it is.
 */
final class DebianPackageIT {
    /** The empty /run keeps the package's scripts away from the machine's systemd. */
    private static final String ISOLATE = """
            ip link set lo up
            mkdir -p layers
            mount -t tmpfs tmpfs layers
            for top in etc usr var; do
                mkdir layers/$top layers/$top.work
                mount -t overlay -o "lowerdir=/$top,upperdir=$PWD/layers/$top,workdir=$PWD/layers/$top.work" overlay /$top
            done
            for hidden in /run "$CHECKOUT" "$LIBRARIES"; do
                mount -t tmpfs tmpfs "$hidden"
            done
            echo "127.0.0.1 localhost $(uname -n)" >/etc/hosts
            export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME="$PWD" KVCTL_TIMEOUT=30s
            unset JAVA_HOME XDG_STATE_HOME XDG_CACHE_HOME
            """;

    /** A package that permitted a migration would cut its node off from a cluster of an earlier release. */
    private static final String INSTALL = """
            dpkg --install quorate.deb >&2
            version=$(dpkg-query --show --showformat '${Version}' quorate)
            echo "package $version"
            kvnode --version
            (cd / && setpriv --reuid quorate --regid quorate --clear-groups kvnode config check /etc/quorate/kvnode.yaml >&2)
            unit=/usr/lib/systemd/system/quorate.service
            grep -ih '^[^#]*migrate' /etc/quorate/kvnode.yaml $unit || echo "no migration is permitted"
            grep ^RestartPreventExitStatus= $unit
            stat --dereference --format 'data %U %a' /etc/quorate/data
            """;

    /** Runs the command of the gateway's unit as the unit's user, with the files that the manual asks for, and sends it a script. */
    private static final String GATEWAY = """
            kvctl dev down --wipe >&2
            kvctl dev up --secure --nodes 1 --bucket web:linearizable --wait 3m --timeout 30s >&2
            install -g quorate-redis -m 640 .quorate/dev/ca.crt .quorate/dev/token /etc/quorate/redis/
            echo secret | install -g quorate-redis -m 640 /dev/stdin /etc/quorate/redis/passwords
            unit=/usr/lib/systemd/system/quorate-redis.service
            user=$(sed -n 's/^User=//p' $unit)
            as_user="setpriv --reuid $user --regid $user --clear-groups"
            $as_user test -r /etc/quorate/kvnode.yaml || echo "$user cannot read the node's file"
            mkfifo url
            (cd / && export HOME=/nonexistent OPTIONS='--bucket web --password-file /etc/quorate/redis/passwords --timeout 30s --deadline 30s' &&
                exec $as_user sh -c "exec $(sed -n 's/^ExecStart=//p' $unit)") >url &
            head -n 1 url
            bash -c 'exec 3<>/dev/tcp/127.0.0.1/6379; printf "%s\\r\\n" "$@" >&3; head -n 2 <&3' - 'AUTH secret' \\
                '*4' '$4' EVAL '$34' 'return redis.call("INCR", KEYS[1])' '$1' 1 '$4' hits
            kill $!
            wait $!
            """;

    /** The same for the other gateway, on that cluster. It creates a table, for which it needs its token and the port for administration. */
    private static final String DYNAMODB_GATEWAY = """
            kvctl user add tables --admin --out tables.token >&2
            install -g quorate-dynamodb -m 640 .quorate/dev/ca.crt /etc/quorate/dynamodb/
            install -g quorate-dynamodb -m 640 tables.token /etc/quorate/dynamodb/token
            echo 'shop secret' | install -g quorate-dynamodb -m 640 /dev/stdin /etc/quorate/dynamodb/credentials
            unit=/usr/lib/systemd/system/quorate-dynamodb.service
            grep -h ^RestartPreventExitStatus= $unit.d/*.conf /usr/lib/systemd/system/quorate-redis.service.d/*.conf
            $as_user test -r /etc/quorate/dynamodb/token || echo "$user cannot read the admin's token"
            user=$(sed -n 's/^User=//p' $unit)
            (cd / && export HOME=/nonexistent OPTIONS='--timeout 30s --deadline 30s' &&
                exec setpriv --reuid $user --regid $user --clear-groups sh -c "exec $(sed -n 's/^ExecStart=//p' $unit)") >url &
            head -n 1 url
            curl -sS --noproxy '*' --aws-sigv4 aws:amz:local:dynamodb -u shop:secret http://127.0.0.1:8000/ -o created -w '%{http_code}\\n' \\
                -H 'Content-Type: application/x-amz-json-1.0' -H 'X-Amz-Target: DynamoDB_20120810.CreateTable' \\
                -d '{"TableName": "carts", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
                    "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]}'
            cat created >&2
            kill $!
            wait $!
            """;

    private static final String PURGE = """
            kvctl dev down --wipe >&2
            dpkg --purge quorate >&2
            find /etc /usr/bin /usr/lib /var/lib -maxdepth 1 -name quorate -o -name kvctl -o -name kvnode
            """;

    /** The script looks for programs in the package's folder first. There, scripts stand in for the package's own, and report each sync and rename. */
    private static final String WATCH_POSTINST = """
            bin=/usr/lib/quorate/bin
            rm -rf $bin /etc/quorate
            mkdir -p $bin
            program() { printf '#!/bin/sh\\n%s\\n' "$2" >$bin/$1; chmod +x $bin/$1; }
            program kvctl :
            program kvnode 'echo keys'
            program mv 'echo "name $2"; exec /bin/mv "$@"'
            program sync 'for file; do echo "sync $file" $(cat "$file" 2>/dev/null); done; [ -z "$BROKEN" ]'
            BROKEN=yes sh postinst configure >&2 || echo failed
            [ -e /etc/quorate/kvnode.yaml ] || echo "no configuration"
            sh postinst configure
            """;

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void installsRunsTheQuickStartAndLeavesNothingAfterAPurge() throws Exception {
        Ended probe = isolated("dpkg --status adduser; test -x /usr/bin/java; command -v setpriv; command -v curl");
        assumeTrue(
                probe.exitCode() == 0, "this needs root, overlay mounts, dpkg, curl and Debian's Java: " + probe.err());
        Files.copy(ThisRelease.debianPackage(), folder.resolve("quorate.deb"));
        ReadmeCommands quickStart = ReadmeCommands.quickStart();

        Ended ended = isolated(INSTALL + quickStart.script("kvctl") + GATEWAY + DYNAMODB_GATEWAY + PURGE);

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        quickStart.assertOutputsIn(folder);
        String version = ThisRelease.version();
        assertThat(ended.out().lines())
                .containsExactly(
                        "package " + version.replace('-', '~'),
                        "kvnode " + version,
                        "no migration is permitted",
                        "RestartPreventExitStatus=2",
                        "data quorate 700",
                        "quorate-redis cannot read the node's file",
                        "redis://127.0.0.1:6379/0",
                        "+OK",
                        ":1",
                        "RestartPreventExitStatus=2",
                        "RestartPreventExitStatus=2",
                        "quorate-redis cannot read the admin's token",
                        "http://127.0.0.1:8000",
                        "200");
    }

    /** That file has the only copy of the node's keys. */
    @Test
    void theConfigurationGetsItsNameOnlyAfterItIsSynced() throws Exception {
        Ended probe = isolated("command -v adduser");
        assumeTrue(probe.exitCode() == 0, "this needs root, overlay mounts and adduser: " + probe.err());
        Files.copy(ThisRelease.CHECKOUT.resolve("distribution/src/deb/control/postinst"), folder.resolve("postinst"));

        Ended ended = isolated(WATCH_POSTINST);

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out().lines())
                .containsExactly(
                        "failed",
                        "no configuration",
                        "sync /etc/quorate/kvnode.yaml.tmp keys",
                        "name /etc/quorate/kvnode.yaml",
                        "sync /etc/quorate",
                        "sync /etc",
                        "sync /var/lib/quorate",
                        "sync /var/lib");
    }

    private Ended isolated(String script) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of(
                "SCRIPT", ISOLATE + script,
                "CHECKOUT", ThisRelease.CHECKOUT.toString(),
                "LIBRARIES", System.getProperty("local.repository"));
        String command = "exec unshare --mount --net --pid --kill-child --mount-proc sh -ec \"$SCRIPT\"";
        return Programs.run(List.of("sh", "-c", command), environment, folder, Duration.ofMinutes(28));
    }
}
