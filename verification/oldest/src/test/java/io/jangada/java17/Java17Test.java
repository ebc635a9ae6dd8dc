// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.java17;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Converts what the real javac writes. */
@Tag("slow")
@EnabledForJreRange(minVersion = 21, disabledReason = "needs the javac of JDK 21 or later")
class Java17Test {
    private static final String SWITCHES = """
            sealed interface Shape {
                default String name() {
                    return switch (this) { case Dot dot -> "dot"; case Pair pair -> "pair"; };
                }
            }
            record Dot(int size) implements Shape {}
            record Pair(Object left, Shape right) implements Shape {}

            static String describe(Object value) {
                return switch (value) {
                    case null -> "null";
                    case String text when text.isEmpty() -> "empty";
                    case String text when text.length() > 3 -> "long";
                    case CharSequence text -> "text";
                    case Dot(int size) when size > 0 -> "large dot";
                    case Pair(String left, Dot right) -> "named dot";
                    case Pair(Object left, Pair(Object inner, Shape right)) -> "nested " + inner;
                    case Shape shape -> shape.name();
                    case int[] numbers -> "array";
                    default -> "other";
                };
            }

            public Object call() {
                return Stream.of(null, "", "four", "one", new Dot(1), new Dot(0), new Pair("a", new Dot(0)), new Pair(1, new Dot(0)),
                        new Pair(1, new Pair(2, null)), new Pair("a", null), new int[0], 5).map(Sample::describe).toList();
            }
            """;

    private final Path classes;

    Java17Test(@TempDir Path classes) {
        this.classes = classes;
    }

    @Test
    void switchesChooseTheSameCases() throws Exception {
        compile(SWITCHES);
        Object before = run();

        convert();

        assertThat(run()).isEqualTo(before)
                .hasToString(
                        "[null, empty, long, text, large dot, dot, named dot, pair, nested 2, pair, array, other]");
        assertThat(Files.readAllBytes(classes.resolve("Sample.class"))[7]).as("the major version")
                .isEqualTo((byte) 61);
        assertThat(classes.resolve("Sample.class")).content(ISO_8859_1)
                .doesNotContain("SwitchBootstraps", "MatchException");
    }

    @Test
    void secondRunChangesNothing() throws Exception {
        compile(SWITCHES);
        convert();
        byte[] converted = Files.readAllBytes(classes.resolve("Sample.class"));

        convert();

        assertThat(classes.resolve("Sample.class")).hasBinaryContent(converted);
    }

    @Test
    void switchWithoutAMatchThrows() throws Exception {
        compile("""
                record Box(Dot dot) {}
                record Dot(int size) {}
                public Object call() { return switch (new Box(null)) { case Box(Dot(int size)) -> size; }; }
                """);

        convert();

        assertThatThrownBy(this::run).isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            return List.of(1).getFirst();                                          | java/util/List.getFirst
            return Stream.of(List.of(1)).map(List::getLast);                       | java/util/List.getLast
            return new ArrayList<Integer>() {}.reversed();                         | Sample$1.reversed
            return Character.UnicodeScript.TOTO;                                   | UnicodeScript.TOTO
            return new java.net.SocketException(new Error());                      | SocketException.<init>
            Object list = List.of(); return list instanceof SequencedCollection;   | java/util/SequencedCollection
            try { return call(); } catch (MatchException none) { return none; }    | java/lang/MatchException
            return switch (toString()) { case "a" -> 1; case String other -> 2; }; | must not mix patterns with constants
            enum E { A } return switch (E.A) { case A -> 1; case E other -> 2; };  | must not mix patterns with constants
            """)
    void refusesWhatJava17Lacks(String body, String refusal) throws Exception {
        compile("public Object call() { " + body + " }");
        byte[] compiled = Files.readAllBytes(classes.resolve("Sample.class"));

        assertThatThrownBy(this::convert).hasMessageContaining(refusal);
        assertThat(classes.resolve("Sample.class")).hasBinaryContent(compiled);
    }

    @ParameterizedTest
    @CsvSource({"7, 66, 66.0", "5, 1, 65.1", "4, -1, 65.65280"})
    void refusesAnotherVersion(int position, byte value, String version) throws Exception {
        compile("public Object call() { return 1; }");
        byte[] file = Files.readAllBytes(classes.resolve("Sample.class"));
        file[position] = value;
        Files.write(classes.resolve("Sample.class"), file);

        assertThatThrownBy(this::convert)
                .hasMessage("Sample has the class file version " + version + ", not 65.0");
    }

    private void compile(String members) throws IOException {
        Path source = Files.writeString(classes.resolve("Sample.java"),
                "import java.util.*; import java.util.stream.*;"
                        + "public class Sample implements java.util.concurrent.Callable<Object> { "
                        + members + " }");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "--release", "21",
                "-proc:none", source.toString()))
                .isZero();
    }

    private void convert() throws IOException {
        try (URLClassLoader classPath = loader()) {
            Java17.convert(classes, classPath);
        }
    }

    private Object run() throws Exception {
        try (URLClassLoader loader = loader()) {
            return ((Callable<?>) loader.loadClass("Sample").getConstructor().newInstance()).call();
        }
    }

    private URLClassLoader loader() throws IOException {
        return new URLClassLoader(new URL[]{classes.toUri().toURL()},
                ClassLoader.getPlatformClassLoader());
    }
}
