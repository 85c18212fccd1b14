package dev.quorate.cli.local;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Reads the JSON files in which a local cluster keeps its state between commands. */
public final class StateFile {
    private StateFile() {}

    /**
     * @param decoder may throw any unchecked exception if the object is not as expected
     * @param remedy the user's next step if the file is damaged
     * @return empty if there is no such file
     */
    public static <T> Optional<T> read(Path file, Function<JsonObject, T> decoder, String remedy) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    decoder.apply(JsonParser.parseString(Files.readString(file)).getAsJsonObject()));
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        } catch (CharacterCodingException | RuntimeException e) {
            throw new CommandFailure(ExitCode.FAILURE, "cannot read " + file + ": it is damaged", remedy, e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILURE, "cannot read " + file + ": " + e.getMessage(), remedy, e);
        }
    }
}
