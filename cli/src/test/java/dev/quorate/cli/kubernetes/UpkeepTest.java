package dev.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.kubernetes.Resources.Pod;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UpkeepTest {
    private static ModelRun serving(int nodes) {
        ModelRun run = new ModelRun(nodes == 4 ? 2 : 1);
        run.calmSteps(20, false);
        run.assertSettled();
        return run;
    }

    @Test
    void aPodThatCrashesDuringAStuckRolloutDoesNotGetTheBadImage() {
        ModelRun run = serving(3);
        run.world.revision = "bad";
        run.calmSteps(10, false);
        run.world.enter("b-0", Pod.Phase.STOPPED);
        run.step(false);
        run.calmSteps(10, false);

        assertThat(run.world.pods.values()).extracting(Pod::revision).containsExactly("bad", "first", "first");
        run.healAndCheck();
    }

    @Test
    void thePodOfADeadMachineStartsElsewhereInPlaceOfAnAdditionalOne() {
        ModelRun run = serving(3);
        String uid = run.world.disks.get("a-0").ref.uid();
        run.loseMachine("a-0");
        run.calmSteps(14, true);
        run.calmSteps(10, false);

        run.assertSettled();
        assertThat(run.world.pods).hasSize(3);
        assertThat(run.log).contains("delete the claim data-a-0 (" + uid + "), because its machine m1 is gone");
    }

    @Test
    void twoDeadMachinesThatShareNoSlotNeedNoPerson() {
        ModelRun run = serving(4);
        run.loseMachine("a-0");
        run.loseMachine("a-1");
        run.calmSteps(30, false);

        run.assertSettled();
    }

    @Test
    void aVolumeThatMayHaveTheOnlyCopyOfAWriteStays() {
        ModelRun run = serving(3);
        run.world.buckets.put("cache", 1);
        run.loseMachine("b-0");
        run.calmSteps(30, false);

        assertThat(run.deletedClaims()).isEmpty();
        assertThat(run.log).anyMatch(line -> line.contains("W=1") && line.contains("kvctl cluster vacate n2 --unsafe"));
    }

    @Test
    void aMachineThatReturnsWhileTheNodesAreAskedKeepsItsVolume() {
        ModelRun run = serving(3);
        run.loseMachine("b-0");
        run.calmSteps(10, false);
        AtomicInteger calls = new AtomicInteger();
        run.site.interlude = () -> {
            if (calls.incrementAndGet() == 2) {
                run.world.disks.get("b-0").lostSince = null;
            }
        };
        run.calmSteps(10, false);

        assertThat(run.deletedClaims()).isEmpty();
        assertThat(run.log).anyMatch(line -> line.endsWith("a second look does not confirm it"));
    }

    @Test
    void aNodeThatIsCutOffDoesNotProveThatAClaimIsUnused() {
        ModelRun run = serving(4);
        run.removeLast(MemberStatus.MEMBER_STATUS_LEFT);
        run.calmSteps(1, false);
        run.site.staleViews.put("a-0", run.world.viewOf("a-0"));
        run.world.admit(ModelWorld.LAST, MemberStatus.MEMBER_STATUS_NORMAL);
        run.site.silent.addAll(List.of("b-0", "c-0"));
        run.calmSteps(10, false);

        assertThat(run.deletedClaims()).isEmpty();
        run.healAndCheck();
    }

    @Test
    void itExitsIfAnotherClusterAnswers() {
        ModelRun run = serving(3);
        run.world.cluster = "second";

        assertThatThrownBy(() -> run.step(false))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("first and second");
        run.restart(true);
        assertThatThrownBy(() -> run.step(false)).as("the claims remember").hasMessageContaining("first and second");
    }

    @Test
    void withoutActItOnlySaysWhatItWouldDo() {
        ModelRun run = new ModelRun(1);
        run.restart(false);
        run.calmSteps(5, false);

        assertThat(run.site.done).isEmpty();
        assertThat(run.log).containsExactly("create a CA in the Secret db-ca");
    }
}
