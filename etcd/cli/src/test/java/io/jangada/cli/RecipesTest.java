// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that no command of the pages on operating escapes {@link OperatingPageIT}. */
class RecipesTest {
    @Test
    void eachSectionWithCommandsHasATest() throws IOException {
        assertThat(Stream.of(OperatingPageIT.class.getDeclaredMethods())
                .map(method -> method.getAnnotation(OperatingPageIT.Runs.class))
                .filter(Objects::nonNull).flatMap(runs -> Stream.of(runs.value())))
                .containsExactlyInAnyOrderElementsOf(Recipes.ofOperatingPages().sections());
    }

    @Test
    void commandsAreFoundInBlocksSentencesAndTables() {
        Recipes page = new Recipes("""
                ## One

                ```
                anything \\
                  --more
                ```

                1. Run `jangada
                   doctor`, not `jangada`, until the log says `member has caught up`.

                   ```
                   $ shown
                   its output
                   ```

                | `sudo rm -r x` | `--flag N` |
                """);
        assertThat(page.take("One", "sh").output()).containsExactly("its output");
        assertThat(page.left("One"))
                .isEqualTo(List.of("anything --more", "jangada doctor", "sudo rm -r x"));
    }
}
