// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The tests behind the last release's manual pass on today's libraries, after the upgrade steps. That checks behavior, which japicmp does not. */
@Tag("thorough")
class ReleasedSnippetsTest {
    private static final Path ROOT = Path.of("../..");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    void snippetsPass(@TempDir Path home) throws Exception {
        String commit = Files.readAllLines(ROOT.resolve("config/releases.txt")).getLast()
                .split(" ", -1)[0];
        Path classes = Files.createDirectory(home.resolve("classes"));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", classes.toString()));
        arguments.addAll(extract(commit, home));
        var messages = new ByteArrayOutputStream();
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, messages, messages,
                arguments.toArray(String[]::new)))
                .as(() -> messages.toString(StandardCharsets.UTF_8)).isZero();

        // The release's classes come first, because today's tests have the same names.
        Path log = home.resolve("log");
        Process tests = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-Droot.dir=" + ROOT.toAbsolutePath(), "-cp",
                classes + File.pathSeparator + CLASS_PATH,
                ReleasedSnippetsTest.class.getName(), classes.toString()).redirectErrorStream(true)
                .redirectOutput(log.toFile()).start();
        try {
            assertThat(tests.waitFor()).as(Files.readString(log)).isZero();
            assertThat(Files.readString(log)).containsPattern("\\d{2,} tests successful");
        } finally {
            tests.destroyForcibly();
        }
    }

    private static List<String> extract(String commit, Path home)
            throws IOException, InterruptedException {
        assumeTrue(git("cat-file", "-e", commit).waitFor() == 0,
                "needs commit " + commit + " in the git history: git fetch --unshallow");
        Process archive = git("archive", "--format=zip", commit, "*/io/jangada/examples/*.java",
                "*TutorialTest.java", "etcd/server/src/test/*/files/Programs.java",
                "verification/harness/src/main/java/io/*.java");
        List<String> sources = new ArrayList<>();
        try (var zip = new ZipInputStream(
                new ByteArrayInputStream(archive.getInputStream().readAllBytes()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory() && !entry.getName().endsWith("package-info.java")) {
                    Path source = home.resolve(entry.getName());
                    Files.createDirectories(source.getParent());
                    sources.add(Files.write(source, zip.readAllBytes()).toString());
                }
            }
        }
        assertThat(archive.waitFor()).as("exit code of git archive").isZero();
        Process upgrade = git("-C", home.toString(), "apply", "--allow-empty",
                "--exclude=examples/*",
                ROOT.resolve("config/upgrade-steps.patch").toAbsolutePath().toString());
        assertThat(upgrade.waitFor()).as("exit code of git apply").isZero();
        return sources;
    }

    private static Process git(String... arguments) throws IOException {
        return new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
                .directory(ROOT.toFile())
                .redirectError(Redirect.INHERIT).start();
    }

    /** Runs the tests in the given directory of classes. */
    public static void main(String[] args) {
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(args[0]))))
                .build(), listener);
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        listener.getSummary().printFailuresTo(out);
        listener.getSummary().printTo(out);
        System.exit(listener.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
    }
}
