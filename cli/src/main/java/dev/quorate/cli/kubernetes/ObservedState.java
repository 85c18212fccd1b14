package dev.quorate.cli.kubernetes;

import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import java.time.Instant;
import java.util.Map;

/**
 * All that the chart's controller sees at one moment. Kubernetes is read before the nodes.
 *
 * @param disks by the name of each claim that {@link ClaimRemoval#questions} asks about, whether the nodes let it go
 */
record ObservedState(Resources resources, Answers answers, Map<String, CheckDiskRemovalResponse> disks, Instant now) {}
