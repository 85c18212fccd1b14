package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.membership.Electorate;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that does not know the time yet cannot judge a time of expiry, so its refusal must send the client to another node. */
class FixedExpiryAtStartTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClockThatIsFarBehindDoesNotMakeTheRequestInvalid(boolean kept) {
        LifecycleWorld world = new LifecycleWorld();
        long expiryMillis = world.replica(world.a).lifetimes().nowMillis()
                + Duration.ofDays(3600).toMillis();
        world.cluster.isolate(world.a.number());
        var node = world.cluster.node(world.a);
        node.electorate = Electorate.ALL_MEMBERS;
        node.clockAhead = Duration.ofDays(-365);
        node.start();

        ClientWrite put = new ClientWrite(
                world.bucket,
                Bytes.utf8(LifecycleWorld.KEY),
                Bytes.utf8("v"),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null,
                false,
                null,
                false,
                null,
                new FixedExpiry(expiryMillis, kept));

        assertThat(ClientCalls.failure(ClientCalls.write(world.cluster, world.a, put)))
                .returns(Failure.Kind.NODE_STARTING, Failure::kind)
                .asString()
                .contains("confirmed the node's clock");
    }
}
