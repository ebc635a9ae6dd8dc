// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The user's options for the JVM win over those of the scripts. A real JVM tells the result. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherOptionsTest {
    private final Launcher launcher;

    LauncherOptionsTest(@TempDir Path folder) throws IOException {
        launcher = new Launcher(folder);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"JANGADA_JAVA_OPTS", "JANGADA_SERVER_JAVA_OPTS", "JAVA_TOOL_OPTIONS",
        "JDK_JAVA_OPTIONS",
        "_JAVA_OPTIONS"})
    void everyVariableWins(String variable) {
        launcher.with(variable, "-XX:+UseParallelGC -Xmx64m -Xss1m -XX:-ExitOnOutOfMemoryError");

        assertThat(launcher.flags("etcd")).containsEntry("UseParallelGC", "true")
                .containsEntry("MaxHeapSize", "67108864").containsEntry("ThreadStackSize", "1024")
                .containsEntry("ExitOnOutOfMemoryError", "false");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"etcd, -Xms2g, MaxHeapSize, 2147483648", "etcd, -Xmx4g, UseG1GC, true",
        "etcd, -Xmx4g -Xmx0x20000000, UseSerialGC, true",
        "etcd, -Xmx4g -XX:-UseG1GC, UseSerialGC, true", "etcd, -XX:-UseSerialGC, UseG1GC, true",
        "etcd, -Xms16m, InitialHeapSize, 16777216", "etcd, -Xmn128m, NewSize, 134217728",
        "etcd, -XX:MaxRAM=8g -XX:MaxRAMPercentage=25.0, MaxHeapSize, 2147483648",
        "etcd, -XX:MaxDirectMemorySize=1m, MaxDirectMemorySize, 1048576",
        "etcdctl, -Xmx16m, MaxHeapSize, 16777216", "etcdctl, -XX:+UseG1GC, UseG1GC, true",
        "etcdctl, -XX:TieredStopAtLevel=4, TieredStopAtLevel, 4"})
    void otherOptionsMakeRoom(String program, String options, String flag, String value) {
        assertThat(launcher.with("JAVA_TOOL_OPTIONS", options).flags(program))
                .containsEntry(flag, value);
    }

    @Test
    void serverOptionsOverrideTheCommonOnes() {
        launcher.with("JANGADA_JAVA_OPTS", "-Xmx64m").with("JANGADA_SERVER_JAVA_OPTS", "-Xmx4g");

        assertThat(launcher.options("jangada", "server", "--name=a")).contains("-XX:+UseG1GC")
                .endsWith("-Xmx64m", "-Xmx4g");
    }

    @ParameterizedTest
    @CsvSource({"etcdctl, member list", "etcdctl, endpoint health", "etcdutl, snapshot status",
        "jangada, get server", "jangada, backup", "jangada, help server", "etcd, --version",
        "etcd, --help"})
    void serverOptionsReachNoOtherCommand(String program, String arguments) {
        String[] words = arguments.split(" ");
        List<String> usual = launcher.options(program, words);

        assertThat(launcher.with("JANGADA_SERVER_JAVA_OPTS", "-Xms4g").options(program, words))
                .isEqualTo(usual);
    }

    /** The JVM would silently ignore a method that a later JDK has renamed. */
    @ParameterizedTest
    @CsvSource({"GHASH, update", "GHASH, processBlocksDirect", "CounterMode, crypt"})
    void memberCompilesItsCipherEarly(String name, String method) throws ClassNotFoundException {
        Class<?> cipher = Class.forName("com.sun.crypto.provider." + name);

        assertThat(cipher.getDeclaredMethods()).extracting(Method::getName).contains(method);
        assertThat(launcher.options("etcd")).containsSubsequence("-XX:CompileCommand=quiet",
                "-XX:CompileCommand=CompileThresholdScaling," + cipher.getName() + "::" + method
                        + ",0.01");
    }

    @Test
    void versionIsPrintedWithAnotherCollector() {
        assertThat(launcher.with("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC").flags("etcd", "--version"))
                .containsEntry("UseG1GC", "true");
    }

    @Test
    void filesOfOptionsWin() {
        Path flags = launcher.write("flags", "+UseParallelGC\n");
        Path inner = launcher.write("inner", "-XX:Flags=" + flags + "\r\n-Xmx64m\r\n");
        Path outer = launcher.write("two words", """
                # Don't take -Xms2g.
                -Dnote="not -Xms3g" '-XX:VMOptionsFile=%s'
                """.formatted(inner));

        assertThat(launcher.with("JDK_JAVA_OPTIONS", "\"@" + outer + "\"").flags("etcd"))
                .containsEntry("UseParallelGC", "true").containsEntry("MaxHeapSize", "67108864");
    }

    @Test
    void mistakesAreLeftToTheJvm() {
        Path loop = launcher.write("loop", "@" + launcher.file("loop") + " 'open");
        launcher.with("JANGADA_JAVA_OPTS", "-Xmx1x -Xms -XX:MaxRAM=09 @missing @" + loop);

        assertThat(launcher.options("etcd")).contains("-Xmx1x", "@missing");
    }

    @Test
    void usersLibrariesAreFoundBesideOurs() {
        assertThat(launcher.with("JAVA_TOOL_OPTIONS", "-Djava.library.path=/own").options("etcd"))
                .contains("-Djava.library.path=/own:" + launcher.file("lib/native"));
    }

    @ParameterizedTest
    @CsvSource({"12.5, 1048576", "25., 2097152", "0.5, 131072", "0, 131072"})
    void percentageMayHaveAFraction(String percent, int heapKib) {
        launcher.with("JANGADA_MEMORY", "8g").with("JAVA_TOOL_OPTIONS",
                "-XX:MaxRAMPercentage=" + percent);

        assertThat(launcher.options("etcd")).contains("-Xmx" + heapKib + "k");
    }

    @Test
    void recordedClassesYieldToTheUsersSharingAndLog() throws IOException {
        launcher.train();
        assertThat(launcher.options("etcd")).contains("-Xlog:all=off:stdout");

        assertThat(launcher.with("JAVA_TOOL_OPTIONS", "-Xlog:gc").options("etcd"))
                .doesNotContain("-Xlog:all=off:stdout")
                .anyMatch(word -> word.contains("AOTCache="));
        assertThat(launcher.with("JAVA_TOOL_OPTIONS", "-Xshare:off").options("etcd"))
                .noneMatch(word -> word.contains("AOTCache="));
        assertThat(launcher.with("JAVA_TOOL_OPTIONS", "-Xshare:auto").options("etcd"))
                .noneMatch(word -> word.contains("AOTCache="));
    }
}
