// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The models in docs/spec lead to the code: the line above each action names its class, or "none" for the environment. */
class SpecClassesTest {
    @ParameterizedTest
    @ValueSource(strings = {"Recovery", "LossScope", "Founding", "RecoveryInPlace", "Binding",
        "Witness", "FirstEntries", "FirstLists", "Promotion", "Directories", "OlderPeers",
        "Volumes"})
    void eachActionNamesAClassOfTheLibrary(String name) throws IOException {
        String spec = Files.readString(Checkout.ROOT.resolve("docs/spec/" + name + ".tla"));
        List<String> files = Checkout.files(Checkout.ROOT.resolve("library")).stream()
                .map(Path::getFileName).map(String::valueOf).toList();
        String steps = String.join("\n", find("(?ms)^(?:Next|Storm|Settle) ==(.*?)\n\n", spec));

        assertThat(find("\\\\\\* Class: .*\n(\\w+)", spec)).isNotEmpty()
                .containsAll(find("(?:\\\\/| :) (?!\\S+ THEN)([A-Z]\\w+)\\(", steps));
        assertThat(find("\\\\\\* Class: (.*)", spec))
                .allMatch(type -> type.equals("none") || files.contains(type + ".java"));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
