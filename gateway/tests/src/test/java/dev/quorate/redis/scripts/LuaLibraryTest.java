package dev.quorate.redis.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.refusals.Refusal;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LuaLibraryTest {
    private int attempts;

    /** Each attempt of the binding can leave a file behind. */
    @Test
    void aLibraryThatCannotBeLinkedIsUnpackedOnlyOnce() {
        LuaLibrary library = new LuaLibrary(folder -> {
            attempts++;
            throw new UnsatisfiedLinkError("failed to map segment");
        });

        for (int script = 0; script < 3; script++) {
            assertThatThrownBy(library::load)
                    .isInstanceOf(Refusal.class)
                    .hasMessageContainingAll("failed to map segment", "KVCTL_OPTS");
        }
        assertThat(attempts).isOne();
    }

    @Test
    void aFolderThatCouldNotBeMadeIsTriedAgain() {
        LuaLibrary library = new LuaLibrary(folder -> {
            if (++attempts == 1) {
                throw new IOException("No space left on device");
            }
        });

        assertThatThrownBy(library::load).hasMessageContaining("No space left");
        library.load();
        library.load();
        assertThat(attempts).isEqualTo(2);
    }
}
