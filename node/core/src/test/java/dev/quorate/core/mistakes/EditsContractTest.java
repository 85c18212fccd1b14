package dev.quorate.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each module with edits runs this in every build, so a refactoring learns at once which edit it must renew. */
public abstract class EditsContractTest {
    @Test
    void eachEditFindsItsTextOnce() {
        assertThatCode(() -> EditFile.ofThisModule().forEach(EditFile::editedSource))
                .doesNotThrowAnyException();
    }

    @Test
    @Tag("full")
    void theEditsCompile() {
        assertThatCode(EditedClasses::ofThisModule).doesNotThrowAnyException();
    }

    @Test
    void aTestNamesEachMistake() {
        Set<String> words = EditFile.filesIn(Path.of("src/test/java")).stream()
                .flatMap(file -> Arrays.stream(EditFile.read(file).split("\\W+")))
                .collect(Collectors.toSet());
        assertThat(EditFile.ofThisModule().stream().flatMap(EditFile::mistakes))
                .isNotEmpty()
                .filteredOn(mistake -> !words.contains(mistake))
                .isEmpty();
    }
}
