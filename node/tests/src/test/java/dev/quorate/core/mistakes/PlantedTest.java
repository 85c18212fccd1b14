package dev.quorate.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PlantedTest {
    private static final String MISTAKE = "F1_SEEDS_BREAK_PROMISES";

    private int setUps;

    @BeforeEach
    void setUp() {
        setUps++;
    }

    @Test
    void theShippedClassesHaveNoMistakes() {
        assertThatThrownBy(() -> Planted.during(MISTAKE, () -> {})).hasMessageContaining("@WithMistakes");
    }

    @Test
    @WithMistakes
    void aMistakeWithoutAnEditFails() {
        assertThatThrownBy(() -> Planted.during("UNKNOWN", () -> {})).hasMessageContaining("no edit");
    }

    @Test
    @WithMistakes
    void aMistakeIsOnOnlyDuringItsAction() {
        assertThat(Planted.with(MISTAKE, () -> Planted.is(MISTAKE))).isTrue();
        assertThatThrownBy(() -> Planted.during(MISTAKE, () -> Planted.during(MISTAKE, () -> {})))
                .hasMessageContaining("is on");
        assertThat(Planted.is(MISTAKE)).isFalse();
    }

    @Test
    @WithMistakes
    void theSetUpRunsOnTheEditedClassesToo() {
        assertThat(getClass().getClassLoader()).isInstanceOf(EditedClasses.class);
        assertThat(setUps).isOne();
    }
}
