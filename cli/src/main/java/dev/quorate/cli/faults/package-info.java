/** Faults for nodes on this machine: a proxy that can cut, delay, throttle and break their TCP connections, slow disks, and repeated pauses. */
@NullMarked
package dev.quorate.cli.faults;

import org.jspecify.annotations.NullMarked;
