package dev.quorate.cli.gateway;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the clients of a gateway prove who they are.
 *
 * @param option such as {@code --password-file}
 * @param proof such as "a password"
 * @param file of that option; null if it was not given
 */
public record ClientSecrets(
        String option, String proof, @Nullable Path file) {}
