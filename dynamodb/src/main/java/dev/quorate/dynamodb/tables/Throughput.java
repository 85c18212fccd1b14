package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.Parameters;
import java.util.function.Function;

/** The units of a table or a global index, which limit nothing. In a change, 0 keeps a figure, and -1 removes a maximum. */
public record Throughput(Units provisioned, Units onDemand, Units warm) {
    static final Throughput NONE = new Throughput(Units.NONE, Units.NONE, Units.NONE);

    private static final long MAX_UNITS = 1_000_000_000_000L;
    private static final long REMOVED = -1;

    /** 0 stands for a figure that is not set. */
    public record Units(long read, long write) {
        static final Units NONE = new Units(0, 0);

        Units changedBy(Units change) {
            return new Units(
                    Math.max(0, change.read == 0 ? read : change.read),
                    Math.max(0, change.write == 0 ? write : change.write));
        }
    }

    /** Reads the three members that a table and a global index have alike. */
    static Throughput read(Parameters owner) {
        return new Throughput(
                units(
                        owner,
                        "ProvisionedThroughput",
                        members -> new Units(
                                provisioned(members, "ReadCapacityUnits"), provisioned(members, "WriteCapacityUnits"))),
                units(
                        owner,
                        "OnDemandThroughput",
                        members -> new Units(
                                maximum(members, "MaxReadRequestUnits"), maximum(members, "MaxWriteRequestUnits"))),
                units(
                        owner,
                        "WarmThroughput",
                        members ->
                                new Units(warm(members, "ReadUnitsPerSecond"), warm(members, "WriteUnitsPerSecond"))));
    }

    private static Units units(Parameters owner, String name, Function<Parameters, Units> reader) {
        return owner.optional(name).map(units -> units.structure(reader)).orElse(Units.NONE);
    }

    private static long provisioned(Parameters members, String name) {
        long units = members.required(name).longInteger(1);
        if (units > MAX_UNITS) {
            throw validation("Given value " + units + " for " + name + " is out of bounds");
        }
        return units;
    }

    private static long maximum(Parameters members, String name) {
        if (!members.has(name)) {
            return 0;
        }
        long units = members.required(name).longInteger(Long.MIN_VALUE);
        if (units < 1 && units != REMOVED) {
            throw invalidParameter("Requested " + name + " for OnDemandThroughput for table is outside of valid range");
        }
        return units;
    }

    private static long warm(Parameters members, String name) {
        return members.has(name) ? members.required(name).longInteger(1) : 0;
    }

    boolean provisions() {
        return !provisioned.equals(Units.NONE);
    }

    /** Drops the figures of the other billing mode. */
    Throughput changedBy(Throughput change, TableSettings.BillingMode mode) {
        if (mode == TableSettings.BillingMode.PAY_PER_REQUEST) {
            return new Throughput(Units.NONE, onDemand.changedBy(change.onDemand), warm.changedBy(change.warm));
        }
        if (change.onDemand.read > 0 || change.onDemand.write > 0) {
            throw invalidParameter((change.onDemand.read > 0 ? "MaxReadRequestUnits" : "MaxWriteRequestUnits")
                    + " for OnDemandThroughput cannot be specified when table BillingMode is PROVISIONED.");
        }
        return new Throughput(provisioned.changedBy(change.provisioned), Units.NONE, warm.changedBy(change.warm));
    }
}
