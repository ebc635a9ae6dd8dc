// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The libraries and the manual of a released commit, read from the git history.
 *
 * <p>An API consists of declarations, so this class compiles the sources without the bodies of their methods. That takes seconds, where the
 * release's own build takes minutes. It also works with today's dependencies.
 */
final class ReleasedSources {
    /** The modules with API, and those that they need. The dependencies of the integrations are not on this test's class path. */
    private static final Pattern LIBRARY_SOURCE = Pattern
            .compile("(library/[\\w-]+|etcd/(etcd-api|mvcc|mvcc-rocksdb|bbolt|server|testkit)"
                    + "|verification/checker)/src/main/java/io/.*\\.java");

    /** The text of each file, by its path in the commit. */
    private final Map<String, String> texts = new TreeMap<>();

    private ReleasedSources() {}

    /** Skips the test if the clone lacks the commit. */
    static ReleasedSources read(String commit) throws IOException, InterruptedException {
        assumeTrue(git("cat-file", "-e", commit).waitFor() == 0,
                "needs commit " + commit + " in the git history: git fetch --unshallow");
        Process archive = git("archive", "--format=zip", "-0", commit, "*/src/main/java/*",
                "examples/*.java", "*.md");
        byte[] bytes = archive.getInputStream().readAllBytes();
        assertThat(archive.waitFor()).as("exit code of git archive").isZero();
        var sources = new ReleasedSources();
        try (var zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                sources.texts.put(entry.getName(),
                        new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return sources;
    }

    Manual manual() {
        return new Manual(texts);
    }

    /** Builds the declarations of all libraries into one jar in {@code directory}. */
    Jars build(Path directory) throws IOException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        compile(classes);
        return new Jars(List.of(Jars.pack(classes, directory.resolve("release.jar"))));
    }

    private static Process git(String... arguments) {
        try {
            return new ProcessBuilder(
                    Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
                    .directory(Checkout.ROOT.toFile()).redirectError(Redirect.INHERIT).start();
        } catch (IOException _) {
            return abort("needs git");
        }
    }

    private void compile(Path classes) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        var messages = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-d", classes.toString());
        var parser = (JavacTask) javac.getTask(messages, null, null, options, null,
                texts.entrySet().stream()
                        .filter(file -> LIBRARY_SOURCE.matcher(file.getKey()).matches())
                        .map(file -> source(URI.create("git:/" + file.getKey()), file.getValue()))
                        .toList());
        List<JavaFileObject> declarations = new ArrayList<>();
        for (CompilationUnitTree unit : parser.parse()) {
            declarations.add(withoutBodies(unit, Trees.instance(parser).getSourcePositions()));
        }
        assertThat(javac.getTask(messages, null, null, options, null, declarations).call())
                .as(messages::toString).isTrue();
    }

    /** Constructors keep their bodies, because some must call another constructor. */
    private static JavaFileObject withoutBodies(CompilationUnitTree unit, SourcePositions positions)
            throws IOException {
        List<Tree> bodies = new ArrayList<>();
        unit.getTypeDecls().forEach(type -> addBodies(type, bodies));
        var text = new StringBuilder(unit.getSourceFile().getCharContent(false));
        for (Tree body : bodies.reversed()) {
            text.replace((int) positions.getStartPosition(unit, body),
                    (int) positions.getEndPosition(unit, body), "{ throw null; }");
        }
        return source(unit.getSourceFile().toUri(), text.toString());
    }

    private static void addBodies(Tree tree, List<Tree> bodies) {
        if (tree instanceof ClassTree type) {
            type.getMembers().forEach(member -> addBodies(member, bodies));
        } else if (tree instanceof MethodTree method && method.getReturnType() != null
                && method.getBody() != null) {
            bodies.add(method.getBody());
        }
    }

    private static JavaFileObject source(URI name, String text) {
        return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }
}
