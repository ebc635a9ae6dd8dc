// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cache with a small repository, whose builds only write a file. Its POM is a script, which a stand-in for Maven runs. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class ReleaseCacheTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    @BeforeEach
    void createRepository() throws IOException {
        assumeTrue(Program.isInstalled("git"), "needs git");
        git(folder, "init", "clone");
        Path maven = Files.writeString(Files.createDirectory(folder.resolve("bin")).resolve("mvn"),
                "#!/bin/sh\nexec sh pom.xml\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void buildsTheSourcesOfTheCommitOnce() throws Exception {
        String first = commit("echo first >>$dist/built");
        commit("echo second >>$dist/built");

        Path built = cacheOf("clone").distribution(first);
        Folders.delete(folder.resolve("clone/.git"));

        assertThat(cacheOf("clone").distribution(first)).isEqualTo(built);
        assertThat(built.resolve("built")).hasContent("first");
    }

    @Test
    void findsTheBuildOfAReleaseWithAllModulesAtTheTop() throws Exception {
        String flat = commit("echo flat >$dist/built; mv etcd/cli .; rmdir etcd");

        assertThat(cacheOf("clone").distribution(flat).resolve("built")).hasContent("flat");
    }

    @Test
    void aBuildThatFailsHalfwayLeavesNothingForTheNextOne() throws Exception {
        Path network = folder.resolve("network");
        String commit = commit("echo part >>$dist/built; [ -e '" + network
                + "' ] || { echo no network; exit 1; }");

        assertThatIOException().isThrownBy(() -> cacheOf("clone").distribution(commit))
                .withMessageContainingAll(commit, "no network");
        Files.createFile(network);

        assertThat(cacheOf("clone").distribution(commit).resolve("built")).hasContent("part");
    }

    @Test
    void aShallowCloneGetsTheCommandThatCompletesIt() throws Exception {
        String first = commit("echo first >$dist/built");
        commit("echo second >$dist/built");
        git(folder, "clone", "--depth=1", folder.resolve("clone").toUri().toString(), "shallow");

        assertThatIOException().isThrownBy(() -> cacheOf("shallow").distribution(first))
                .withMessageContainingAll(first, "git fetch --unshallow");
        git(folder.resolve("shallow"), "fetch", "--unshallow");

        assertThat(cacheOf("shallow").distribution(first).resolve("built")).hasContent("first");
    }

    private ReleaseCache cacheOf(String clone) {
        return new ReleaseCache(folder.resolve(clone), folder.resolve("cache").toString(),
                Map.of("PATH", folder.resolve("bin") + ":" + System.getenv("PATH")));
    }

    /** Commits a POM that runs {@code build}. Returns the commit. */
    private String commit(String build) throws IOException {
        Path clone = folder.resolve("clone");
        Files.writeString(clone.resolve("pom.xml"),
                "dist=etcd/cli/target/quick/dist\nmkdir -p $dist\n" + build + "\n");
        git(clone, "add", "pom.xml");
        git(clone, "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit",
                "--message=release");
        return git(clone, "rev-parse", "HEAD").strip();
    }

    private static String git(Path directory, String... arguments) {
        var command = new ArrayList<>(List.of("git", "-C", directory.toString()));
        command.addAll(List.of(arguments));
        // The user's configuration could ask for signatures, or run hooks.
        Program.Result result = Program.run(Map.of("GIT_CONFIG_GLOBAL", "/dev/null"), command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
