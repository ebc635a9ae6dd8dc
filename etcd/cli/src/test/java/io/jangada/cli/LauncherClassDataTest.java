// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts give the JVM only recorded classes that are whole, and that the same JDK has recorded. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
@Tag("slow")
class LauncherClassDataTest {
    private final Launcher launcher;

    LauncherClassDataTest(@TempDir Path folder) throws IOException {
        launcher = new Launcher(folder);
    }

    @ParameterizedTest
    @CsvSource({"25.0.3, train, etcd, server-25.aot", "26.0.1, train, etcd, server-26.aot",
        "25.0.3, train-client, etcdctl, client-25.aot"})
    void changedOrShortFileIsNotUsed(String jdk, String training, String program, String name)
            throws IOException {
        launcher.jdk(jdk);
        assertThat(launcher.run("jangada", training).exitCode()).isZero();
        Path file = launcher.file("lib/" + name);
        String whole = Files.readString(file);
        assertThat(usesClassData(program)).isTrue();

        writeLater(file, whole.replace('c', 'b'));
        assertThat(usesClassData(program)).isFalse();
        writeLater(file, whole.substring(0, 4));
        assertThat(usesClassData(program)).isFalse();
        writeLater(file, whole);
        assertThat(usesClassData(program)).as("a copy has another time").isTrue();
    }

    @ParameterizedTest
    @CsvSource({"train, etcd, lib/server-25.aot", "train-client, etcdctl, lib/client-25.aot"})
    void damageThatLeftTheFilesTimeIsFound(String training, String program, String name)
            throws IOException {
        assertThat(launcher.run("jangada", training).exitCode()).isZero();
        Path file = launcher.file(name);
        FileTime time = Files.getLastModifiedTime(file);

        Files.writeString(file, Files.readString(file).replace('c', 'b'));
        Files.setLastModifiedTime(file, time);

        assertThat(usesClassData(program)).isFalse();
    }

    @Test
    void anotherBuildOfTheJdkGetsNoFile() throws IOException {
        launcher.train();
        launcher.options("jangada", "train-client");

        launcher.jdk("25.0.4");

        assertThat(List.of("etcd", "etcdctl")).noneMatch(this::usesClassData);
    }

    @Test
    void fileWithoutASealIsNotUsed() {
        launcher.write("lib/client-25.aot", "classes");

        assertThat(usesClassData("etcdctl")).isFalse();
    }

    /* The mock java has written its file by then. Its parent is the script. */
    @ParameterizedTest
    @ValueSource(strings = {"exit 1", "kill -9 $$", "kill -9 $PPID"})
    void trainingThatFailsLeavesTheEarlierFile(String end) throws IOException {
        launcher.train();
        String earlier = Files.readString(launcher.file("lib/server-25.aot"));

        assertThat(launcher.with("THEN", end).run("jangada", "train").exitCode()).isNotZero();

        launcher.with("THEN", "");
        assertThat(launcher.file("lib/server-25.aot")).hasContent(earlier);
        assertThat(usesClassData("etcd")).isTrue();
    }

    @Test
    void trainingShowsItsStepsAndItsLogOnlyIfItFails() {
        String output = "echo 'train: 1/1 a step'; echo 'a warning' >&2";

        assertThat(launcher.with("THEN", output).run("jangada", "train").output().lines())
                .containsExactly("train: 1/1 a step",
                        "train: created the AOT caches in " + launcher.file("lib"));
        assertThat(launcher.with("THEN", output + "; exit 1").run("jangada", "train").output())
                .contains("train: failed", "a warning", "could not create the AOT cache");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help"})
    void helpForTrainingLeavesTheEarlierFile(String flag) throws IOException {
        launcher.train();
        String earlier = Files.readString(launcher.file("lib/server-25.aot"));

        assertThat(launcher.run("jangada", "train", flag).output().lines()).endsWith("help",
                "train");

        assertThat(launcher.file("lib/server-25.aot")).hasContent(earlier);
    }

    @Test
    void machineCodeIsNeitherRecordedNorUsed() throws IOException {
        List<String> none = List.of("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");

        assertThat(launcher.train()).containsAll(none);
        assertThat(launcher.options("etcd")).containsAll(none);
    }

    /* A training that compiled later would record fewer optimized methods. */
    @Test
    void onlyAMemberWithAnAotCacheCompilesLoopsLater() throws IOException {
        String later = "-XX:Tier2BackedgeNotifyFreqLog=18";
        assertThat(launcher.options("etcd")).doesNotContain(later);

        launcher.train();

        assertThat(launcher.options("etcd")).contains(later);
        assertThat(launcher.train()).doesNotContain(later);
    }

    private boolean usesClassData(String program) {
        return launcher.options(program).stream().anyMatch(option -> option
                .startsWith("-XX:AOTCache="));
    }

    /* The clock of files may not have moved since the training. */
    private static void writeLater(Path file, String text) throws IOException {
        FileTime time = Files.getLastModifiedTime(file);
        Files.writeString(file, text);
        Files.setLastModifiedTime(file, FileTime.from(time.toInstant().plusSeconds(2)));
    }
}
