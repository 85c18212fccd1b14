package dev.quorate.cli.cluster;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import dev.quorate.files.SettingFiles;
import dev.quorate.files.YamlDocument;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** A mapping in the configuration file of a node. As in the node, values stay text, and a variable such as {@code QUORATE_HASH_SEED} overrides its setting. */
final class SettingsSection {
    private final Path file;
    private final String prefix;
    private final Map<String, String> environment;
    private final Map<String, Node> entries = new LinkedHashMap<>();

    private SettingsSection(Path file, String prefix, @Nullable Node node, Map<String, String> environment) {
        this.file = file;
        this.prefix = prefix;
        this.environment = environment;
        if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                if (!(entry.getKeyNode() instanceof ScalarNode key)
                        || !key.getValue().matches("[a-z][A-Za-z0-9]*")) {
                    throw invalid(at(entry.getKeyNode())
                            + "not the name of a setting; check its spelling, and look for invisible characters");
                }
                if (entries.put(key.getValue(), entry.getValueNode()) != null) {
                    throw problem(key.getValue(), "is written twice");
                }
            }
        } else if (!isEmpty(node)) {
            throw invalid(at(node) + "expected a mapping of names to values");
        }
    }

    static SettingsSection read(Path file, Map<String, String> environment) {
        String text = textOf(file, YamlDocument.SIZE);
        try {
            return new SettingsSection(
                    file, "", YamlDocument.parse(file.toString(), text).orElse(null), environment);
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (MarkedYamlEngineException bad) {
            // Not its message, which quotes the line: that may hold a secret.
            throw invalid(
                    file + line(bad.getProblemMark()) + ": not valid YAML: " + bad.getProblem() + hiddenSpace(text));
        } catch (YamlEngineException bad) {
            throw invalid(file + ": not valid YAML: " + bad.getMessage());
        }
    }

    /** Text that was copied from a web page may have one. */
    private static String hiddenSpace(String text) {
        int at = text.indexOf('\u00a0');
        return at < 0
                ? ""
                : "; line " + text.substring(0, at + 1).lines().count() + " has a no-break space instead of a space";
    }

    Set<String> keys() {
        return entries.keySet();
    }

    SettingsSection section(String key) {
        return new SettingsSection(file, prefix + key + ".", entries.get(key), environment);
    }

    List<SettingsSection> list(String key) {
        if (entries.get(key) instanceof SequenceNode list) {
            return list.getValue().stream()
                    .map(item -> new SettingsSection(file, prefix + key + "[].", item, Map.of()))
                    .toList();
        }
        if (!isEmpty(entries.get(key))) {
            throw problem(key, "must be a list, with '- ' before each item");
        }
        return List.of();
    }

    Optional<String> text(String key) {
        String override = environment.get(
                "QUORATE_" + (prefix + key).replaceAll("(?=[A-Z])|\\.", "_").toUpperCase(Locale.ROOT));
        Node node = entries.get(key);
        if (override != null || node == null) {
            return Optional.ofNullable(override);
        }
        if (!(node instanceof ScalarNode scalar) || isEmpty(node)) {
            throw problem(key, "needs a single value");
        }
        return Optional.of(scalar.getValue());
    }

    String required(String key) {
        return text(key).orElseThrow(() -> problem(key, "is missing"));
    }

    Optional<Integer> number(String key) {
        return text(key).map(text -> {
            try {
                return Integer.parseUnsignedInt(text);
            } catch (NumberFormatException bad) {
                throw problem(key, "must be a whole number, not '" + text + "'");
            }
        });
    }

    /** Those of these settings that are set. */
    Map<String, String> texts(Collection<String> keys) {
        Map<String, String> texts = new LinkedHashMap<>();
        keys.forEach(key -> text(key).ifPresent(text -> texts.put(key, text)));
        return texts;
    }

    /** The value itself, or the text of the file in {@code key: {file: name}}. */
    String secret(String key) {
        return entries.get(key) instanceof MappingNode
                ? textOf(file.resolveSibling(section(key).required("file")), SettingFiles.SECRET)
                        .strip()
                : required(key);
    }

    /** The bytes of the dictionary that the setting names. */
    ByteString dictionary(String key) {
        return bytesOf(file.resolveSibling(required(key)), SettingFiles.DICTIONARY);
    }

    CommandFailure problem(String key, String what) {
        return invalid(at(entries.get(key)) + prefix + key + " " + what);
    }

    private String at(@Nullable Node node) {
        return file + (node == null ? "" : line(node.getStartMark())) + ": ";
    }

    private static String line(Optional<Mark> mark) {
        return mark.map(place -> ":" + (place.getLine() + 1)).orElse("");
    }

    private static boolean isEmpty(@Nullable Node node) {
        return node == null
                || (node instanceof ScalarNode scalar && scalar.getValue().isEmpty());
    }

    /** UTF-8, or what a byte order mark says. */
    private static String textOf(Path file, FileLimit limit) {
        StringWriter text = new StringWriter();
        try (Reader reader = new YamlUnicodeReader(bytesOf(file, limit).newInput())) {
            reader.transferTo(text);
        } catch (IOException undecodable) {
            throw invalid(file + " is not UTF-8; save it as UTF-8");
        }
        if (text.toString().indexOf(0) >= 0) {
            throw invalid(file + " contains zero bytes, like UTF-16 without a byte order mark; save it as UTF-8");
        }
        return text.toString();
    }

    private static ByteString bytesOf(Path file, FileLimit limit) {
        try {
            return ByteString.copyFrom(limit.read(file));
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (NoSuchFileException missing) {
            throw invalid(file + " does not exist");
        } catch (AccessDeniedException denied) {
            throw invalid(file + " cannot be read: permission denied");
        } catch (IOException unreadable) {
            throw invalid(file + " cannot be read: " + unreadable.getMessage());
        }
    }

    private static CommandFailure invalid(String what) {
        return CommandFailure.usage(
                what + "; nothing was written",
                "use the bootstrap file of a node, such as kvnode-n1.yaml, with the files that it names");
    }
}
