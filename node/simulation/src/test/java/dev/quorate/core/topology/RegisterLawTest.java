package dev.quorate.core.topology;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.peer.PeerRequest;
import dev.quorate.simulation.world.SimMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With any loss of messages and any crashes, nodes adopt one chain of states, each made from the one before. */
class RegisterLawTest {
    private static final int STEPS = 900;

    @Test
    void committedStatesAreOneChain() {
        forEachSeed(300, seed -> {
            RegisterWorld world = new RegisterWorld(seed, new RegisterRules());
            world.run(STEPS);
            world.settle();
            assertThat(world.violation()).isNull();
        });
    }

    @Test
    void losingOneDiskAtATimeLosesNoState() {
        forEachSeed(
                200, seed -> assertThat(losesDisks(seed, new RegisterRules())).isNull());
    }

    @Test
    @Tag("full")
    void aVoterThatDoesNotAbstainAfterLosingItsDiskForks() {
        RegisterRules mistake = new RegisterRules() {
            @Override
            public boolean forgetfulVotersAbstain() {
                return false;
            }
        };
        for (long seed = 1; seed <= 200; seed++) {
            if (losesDisks(seed, mistake) != null) {
                return;
            }
        }
        throw new AssertionError("no seed finds the mistake");
    }

    private static @Nullable String losesDisks(long seed, RegisterRules rules) {
        RegisterWorld world = new RegisterWorld(seed, rules, true);
        world.found();
        world.run(STEPS);
        world.settle();
        return world.violation();
    }

    /**
     * A node that does not vote proposes a change, crashes while voters are about to accept it, and proposes again with
     * the same ballot. Seeds do not find this, since it has to be the first ballot of this node.
     */
    @Test
    void aPromiseForAnEqualBallotForks() {
        RegisterRules mistake = new RegisterRules() {
            @Override
            public boolean mayPromise(int orderToPromised) {
                return orderToPromised >= 0;
            }
        };
        assertThat(triesTwiceWithOneBallot(mistake)).contains("VOTERS_FORGOT");
        assertThat(triesTwiceWithOneBallot(new RegisterRules())).isNull();
    }

    private static @Nullable String triesTwiceWithOneBallot(RegisterRules rules) {
        RegisterWorld world = new RegisterWorld(1, rules);
        world.node(6).submitOne();
        world.deliverAllBut(message -> message.request() instanceof PeerRequest.AcceptRing);
        world.node(6).restart();
        List<SimMessage> late = List.copyOf(world.onTheWay());
        world.node(6).submitOne();
        world.deliverAllBut(late::contains);
        world.settle();
        return world.violation();
    }

    @Test
    @Tag("full")
    void aVoterThatForgetsForks() {
        breaksWithin(500, new RegisterRules() {
            @Override
            public boolean answersOnlyDurable() {
                return false;
            }
        });
    }

    @Test
    @Tag("full")
    void changingVotersInOneStepForks() {
        breaksWithin(500, new RegisterRules() {
            @Override
            public boolean changesVotersJointly() {
                return false;
            }
        });
    }

    @Test
    @Tag("full")
    void acceptingByTheNewVotersAloneForks() {
        breaksWithin(500, new RegisterRules() {
            @Override
            public boolean acceptsByQuorumsOfPrepare() {
                return false;
            }
        });
    }

    @Test
    @Tag("full")
    void adoptingWhatAPrepareFindsAdoptsUncommittedStates() {
        breaksWithin(500, new RegisterRules() {
            @Override
            public boolean adoptsBeforeAccept() {
                return true;
            }
        });
    }

    @Test
    @Tag("full")
    void changingWhatAPrepareFindsForks() {
        breaksWithin(3_000, new RegisterRules() {
            @Override
            public boolean writesBackWhatItFinds() {
                return false;
            }
        });
    }

    private static void breaksWithin(int seeds, RegisterRules mistake) {
        for (long seed = 1; seed <= seeds; seed++) {
            RegisterWorld world = new RegisterWorld(seed, mistake);
            world.run(STEPS);
            world.settle();
            if (world.violation() != null) {
                return;
            }
        }
        throw new AssertionError("no seed up to " + seeds + " finds the mistake");
    }
}
