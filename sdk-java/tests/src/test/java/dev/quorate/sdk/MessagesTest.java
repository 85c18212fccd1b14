package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Locale;
import org.junit.jupiter.api.Test;

class MessagesTest {
    /** Programs and people search logs for numbers as they are written everywhere. */
    @Test
    void numbersHaveTheSameDigitsForUsersOfEveryLanguage() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            assertThatThrownBy(() -> Sizes.checkKey(new byte[70_000])).hasMessageContaining("70000 bytes");
        } finally {
            Locale.setDefault(before);
        }
    }
}
