package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.ReplicationSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code snapshot plan}, and what {@code dev up --from-snapshot} does without a node, on lists of the members n1, n2 and n10. */
@StartsProcesses
class SnapshotPlanTest {
    private static final String FRIDAY = "00000000000000f1";
    private static final List<String> MEMBERS = List.of("n1", "n2", "n10");
    private static final String HOMES = " --node n1=x --node n2=y --node n10=z";

    @TempDir
    private Path folder;

    @BeforeEach
    void writeLists() throws IOException {
        for (String node : MEMBERS) {
            write("friday", FRIDAY, node);
        }
    }

    private Path write(String name, String id, String node) throws IOException {
        SnapshotList.Builder list = SnapshotList.newBuilder()
                .setFormat("quorate.snapshot.v1")
                .setNode(node)
                .setClusterId("former")
                .setSnapshot(FinishSnapshotRequest.newBuilder().setName(name).setId(id))
                .setSettings(JoinResponse.newBuilder()
                        .setReplication(ReplicationSettings.newBuilder()
                                .setMaxSiblings(32)
                                .setMaxRecordBytes(1 << 20))
                        .build()
                        .toByteString());
        list.addQuorumsBuilder().addAllNodes(MEMBERS).setNeeded(2).addBuckets("carts");
        list.addQuorumsBuilder().addAllNodes(MEMBERS).setNeeded(1).addBuckets("prices");
        MEMBERS.forEach(member -> list.addMembersBuilder()
                .setNode(member)
                .setHasPart(true)
                .setClientAddress("old-" + member + ":7400")
                .setPeerAddress("old-" + member + ":7401")
                .setAdminAddress("old-" + member + ":7402"));
        Path part = Files.createDirectories(folder.resolve("parts").resolve(node));
        return Files.write(part.resolve(name + "." + node + "." + id + ".json"), CheckedJson.bytesOf(list.build()));
    }

    private Run plan(String words) {
        return Run.of(folder, Map.of(), "", ("snapshot plan --out plan.json " + words).split(" "));
    }

    private RestorePlan planned(String words) throws IOException {
        Run run = plan(words);
        assertThat(run.exitCode()).as("%s", run).isZero();
        Path file = folder.resolve("plan.json");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        RestorePlan plan = CheckedJson.read(file, RestorePlan.newBuilder()).build();
        Files.delete(file);
        return plan;
    }

    private String refusal(String words, int exitCode) {
        Run run = plan(words);
        assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
        assertThat(folder.resolve("plan.json")).doesNotExist();
        return run.err();
    }

    @Test
    void givesEachMemberItsAddressesAndEachPlanNewSecrets() throws IOException {
        RestorePlan plan = planned("parts/n1 parts/n10 --node n1=x --node n2=y:1,y,[::1]:3 --node n10=[::2]");
        assertThat(plan.getMembersList())
                .extracting(
                        SnapshotMember::getNode,
                        SnapshotMember::getClientAddress,
                        SnapshotMember::getPeerAddress,
                        SnapshotMember::getAdminAddress,
                        SnapshotMember::getHasPart)
                .containsExactly(
                        tuple("n1", "x:7400", "x:7401", "x:7402", true),
                        tuple("n2", "y:1", "y:7401", "[::1]:3", false),
                        tuple("n10", "[::2]:7400", "[::2]:7401", "[::2]:7402", true));
        assertThat(plan.getMembersList()).extracting(SnapshotMember::getDisk).doesNotHaveDuplicates();

        RestorePlan second = planned("parts" + HOMES);
        assertThat(second.getClusterId()).isNotEqualTo(plan.getClusterId());
        assertThat(second.getClusterKey()).hasSize(32).isNotEqualTo(plan.getClusterKey());
    }

    @Test
    void printsTheCommandOfEachMachineAndOverwritesNoPlan() {
        Run run = plan("parts/n1 parts/n10" + HOMES);
        assertThat(run.out()).isEqualTo("""
                NODE  PEERS   COMMAND
                n1    x:7401  kvnode restore PART --node n1 --plan plan.json --config kvnode.yaml
                n2    y:7401  kvnode restore --node n2 --plan plan.json --config kvnode.yaml
                n10   z:7401  kvnode restore PART --node n10 --plan plan.json --config kvnode.yaml
                """);
        assertThat(run.err()).contains("n2 starts empty", "no links", "switched off");
        assertThat(plan("parts" + HOMES).err()).contains("plan.json already exists");
    }

    @Test
    void usesAFormerAddressOnlyIfToldSo() throws IOException {
        assertThat(refusal("parts --node n1=x", 2)).contains("--node n2=HOST --node n10=HOST", "--same-addresses");
        assertThat(refusal("parts --node n1=x --node n2=y --node n10=OLD-n1", 2))
                .contains("old-n1:7400", "former cluster");
        assertThat(planned("parts --same-addresses --node n2=y").getMembersList())
                .extracting(SnapshotMember::getPeerAddress)
                .containsExactly("old-n1:7401", "y:7401", "old-n10:7401");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n1",
                "n1=",
                "n3=x",
                "n1=x:7400",
                "n1=x,y",
                "n1=0.0.0.0",
                "n1=[::]",
                "n1=x;y",
                "n1=x:1,x:1,x:2",
                "n1=x:0,x,x",
                "n1=old-n2",
                "n1=x --node n1=y"
            })
    @Tag("full")
    void refusesAnUnusableAddress(String option) {
        refusal("parts --same-addresses --node " + option, 2);
    }

    @Test
    void refusesTooFewPartsUnlessTheOperatorAcceptsTheLoss() {
        assertThat(refusal("parts/n2" + HOMES, 6))
                .contains("writes to carts may be lost", "n1: its part was not found", "n10: ", "--unsafe")
                .doesNotContain("prices");
        Run unsafe = plan("parts/n2 --unsafe -o json" + HOMES);
        assertThat(unsafe.err()).contains("writes to carts may be lost", "may return");
        assertThat(unsafe.out()).contains("\"incompleteBuckets\":[\"carts\"]");
    }

    @Test
    void aSecondCopyOfAListIsNoSecondPart() throws IOException {
        Files.copy(write("friday", FRIDAY, "n2"), folder.resolve("copy.json"));
        assertThat(refusal("parts/n2 copy.json" + HOMES, 6)).contains("too few parts");
    }

    @Test
    void refusesMixedSnapshotsUntilOneIsChosen() throws IOException {
        Path monday = write("monday", "00000000000000a1", "n1");
        Path otherFriday = write("friday", "00000000000000f2", "n2");
        assertThat(refusal("parts" + HOMES, 6)).contains("3 snapshots", monday.toString(), "--name");
        assertThat(refusal("parts --name friday" + HOMES, 6)).contains(otherFriday.toString());
        assertThat(refusal("parts " + monday + " --name " + FRIDAY + HOMES, 6)).contains(monday + " is of snapshot");
        assertThat(refusal("parts/n1 parts/n2 --name monday" + HOMES, 4)).contains("n2 has no list of snapshot monday");

        Files.writeString(monday, "damaged");
        assertThat(planned("parts --name " + FRIDAY + HOMES).getSnapshotId()).isEqualTo(FRIDAY);
    }

    @Test
    void namesAListThatIsDamagedOrAbsent() throws IOException {
        assertThat(refusal("nowhere" + HOMES, 4)).contains("nowhere does not exist");
        Path list = write("friday", FRIDAY, "n2");
        Files.writeString(list, Files.readString(list).replace("\"needed\": 2", "\"needed\": 1"));
        assertThat(refusal("parts" + HOMES, 1)).contains(list + " is damaged");
    }

    /** Its kvnode notes its arguments, and fails. */
    private Run dev(String words) throws IOException {
        Path kvnode =
                Files.writeString(folder.resolve("kvnode"), "#!/bin/sh\necho \"$@\" >asked; echo no room; exit 1\n");
        Files.setPosixFilePermissions(kvnode, PosixFilePermissions.fromString("rwx------"));
        Map<String, String> variables = Map.of("KVCTL_HOME", folder.toString(), "XDG_STATE_HOME", folder.toString());
        return Run.of(folder, variables, "", ("dev " + words + " --dir local").split(" "));
    }

    @Test
    void anUnfinishedLocalRestoreKeepsItsPlanAndStartsNoNode() throws IOException {
        assertThat(dev("up --from-snapshot parts --nodes 3").exitCode()).isEqualTo(2);
        assertThat(dev("up --from-snapshot parts/n1").err()).contains("too few parts");
        assertThat(folder.resolve("local")).doesNotExist();

        assertThat(dev("up --from-snapshot parts").err()).contains("n10: no room", "no node was started");
        assertThat(folder.resolve("local/cluster.json")).content().contains("\"heap\":\"768m\"");
        String plan = Files.readString(folder.resolve("local/restoring.json"));
        assertThat(dev("up").err()).contains("is unfinished");

        dev("up --from-snapshot parts --salvage");
        assertThat(folder.resolve("local/restoring.json")).hasContent(plan);
        assertThat(folder.resolve("local/n2/asked")).content().contains("friday.n2.", "--salvage");

        write("monday", "00000000000000a1", "n1");
        assertThat(dev("up --from-snapshot parts --name monday --unsafe").err()).contains("not from snapshot monday");
        assertThat(dev("down --wipe").exitCode()).isZero();
        assertThat(folder.resolve("local")).doesNotExist();
    }
}
