// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.archtest.ApiChanges.Break;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison behind {@link ReleasedApiTest} finds each kind of change. */
@Tag("slow")
class ApiChangesTest {
    private static final Map<String, String> RELEASED = Map.of(
            "module-info.java",
            "module lib { exports lib; exports lib.old; exports io.jangada.other; }",
            "lib/Api.java", """
                    package lib;
                    public class Api {
                        public enum Longer { A }
                        public enum Swapped { A, B }
                        public record Wider(int a) {}
                        public sealed interface Choice { record A() implements Choice {} }
                        public interface Opened {}
                        public interface Callback {}
                        enum Hidden { A }
                        public Api() {}
                        public Api(int gone) {}
                        public void gone() {}
                        public void wire(io.jangada.other.Wiring wiring) {}
                    }""",
            "lib/old/Old.java", "package lib.old; public class Old {}",
            "io/jangada/other/Wiring.java",
            "package io.jangada.other; public enum Wiring { A, B }");
    private static final Map<String, String> PRESENT = Map.of(
            "module-info.java", "module lib { exports lib; exports io.jangada.other; }",
            "lib/Api.java", """
                    package lib;
                    public class Api {
                        public enum Longer { A, B }
                        public enum Swapped { B, A }
                        public record Wider(int a, int b) { public Wider(int a) { this(a, 0); } }
                        public sealed interface Choice {
                            record A() implements Choice {}
                            record B() implements Choice {}
                        }
                        public sealed interface Opened { record A() implements Opened {} }
                        public interface Callback { void added(); }
                        enum Hidden { A, B }
                        public void added() {}
                    }""",
            "lib/old/Old.java", "package lib.old; public class Old {}",
            "io/jangada/other/Wiring.java", "package io.jangada.other; public enum Wiring { C }");

    @Test
    void findsWhatBreaksAProgramAndNothingElse(@TempDir Path directory) throws IOException {
        Jars released = compile(RELEASED, directory.resolve("released"));
        var changes = new ApiChanges(
                Set.copyOf(released.visibleTypes(List.of("lib", "lib.old")).values()));

        assertThat(changes.between(released, compile(PRESENT, directory.resolve("present"))))
                .extracting(Break::name).containsExactlyInAnyOrder("Api.Longer.B", "Api.Swapped",
                        "Api.Wider.b", "Api.Choice.B", "Api.Opened.A", "Api.Callback.added",
                        "new Api", "Api.gone", "Old");
    }

    @Test
    void onlyItsOwnNameUnderBreakingAnnouncesABreak() {
        String changelog = """
                ### Breaking
                - `Api` stays.
                | removed or changed | step |
                | `Api.gone(int)`, `new Api`, `Api.goneToo` | Call `Api.kept`. |
                ### Fixes
                | `Api.fixed` | It is faster. |
                """;

        assertThat(List.of("Api", "Api.gone", "new Api", "Api.goneToo", "Api.go", "Api.fixed",
                "Api.kept"))
                .filteredOn(name -> new Break(name, "gone").isAnnouncedIn(changelog))
                .containsExactly("Api.gone", "new Api", "Api.goneToo");
    }

    private static Jars compile(Map<String, String> sources, Path folder) throws IOException {
        Path classes = folder.resolve("classes");
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", classes.toString()));
        for (Map.Entry<String, String> source : sources.entrySet()) {
            Path file = folder.resolve(source.getKey());
            Files.createDirectories(file.getParent());
            arguments.add(Files.writeString(file, source.getValue()).toString());
        }
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err,
                arguments.toArray(String[]::new))).isZero();
        return new Jars(List.of(Jars.pack(classes, folder.resolve("lib.jar"))));
    }
}
