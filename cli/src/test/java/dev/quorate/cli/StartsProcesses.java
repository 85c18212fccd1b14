package dev.quorate.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Classes with this mark run one at a time. For a moment, a new process has all open files and sockets of this JVM. A script that another test has just
 * written could then not be started, and a port that it has closed would look taken. Local clusters also all choose the same ports.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ResourceLock("processes")
public @interface StartsProcesses {}
