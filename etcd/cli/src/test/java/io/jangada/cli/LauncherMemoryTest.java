// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.sizes.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts size the JVM by the memory that the process may use. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherMemoryTest {
    private static final String NO_LIMIT_OF_VERSION_1 = "9223372036854771712\n";
    private static final String SHARED = "-Djangada.memory.shared=true";

    private final Launcher launcher;

    LauncherMemoryTest(@TempDir Path folder) throws IOException {
        launcher = new Launcher(folder);
    }

    /* The table in docs/server/sizing.md. */
    @ParameterizedTest
    @CsvSource({"192, 52, 32, Serial", "384, 164, 82, Serial", "768, 388, 194, Serial",
        "1536, 836, 418, Serial", "2048, 1024, 512, Serial", "4096, 2048, 1024, G1",
        "65536, 16384, 8192, G1"})
    void limitOfTheContainerDecidesHeapAndCollector(long limitMib, long heapMib, long directMib,
            String collector) {
        launcher.machineMib(128 << 10);
        launcher.containerMib(limitMib);

        assertThat(launcher.options("etcd")).contains(heap(heapMib), memory(limitMib),
                "-XX:MaxDirectMemorySize=" + (directMib << 10) + "k",
                "-XX:+Use" + collector + "GC");
    }

    /* Native Memory Tracking shows up to 95 MiB for the JVM itself. */
    @ParameterizedTest
    @ValueSource(longs = {192, 256, 512, 1024, 1792, 1920, 2047, 2048, 8192})
    void allPartsFitIntoTheLimitAtOnce(long limitMib) {
        launcher.machineMib(128 << 10);
        launcher.containerMib(limitMib);
        List<String> options = launcher.options("etcd");
        Sizes sizes = new Sizes(limitMib << 20, size(options, "-Xmx"), 2);
        assertThat(sizes.heapBytes() + size(options, "-XX:MaxDirectMemorySize=")
                + sizes.blockCacheBytes() + sizes.writeBuffersBytes() + (95 << 20))
                .isLessThanOrEqualTo(sizes.memoryBytes());
    }

    private static long size(List<String> options, String prefix) {
        return options.stream().filter(option -> option.startsWith(prefix))
                .mapToLong(option -> Long.parseLong(option.replaceAll("\\D", "")) << 10).max()
                .orElseThrow();
    }

    @Test
    void memberWithoutALimitLeavesALargeMachineToOthers() {
        launcher.write("proc/self/cgroup", "0::/\n");
        launcher.write("sys/fs/cgroup/memory.max", "max\n");

        assertThat(launcher.options("etcd")).contains(heap(1024), memory(2048),
                "-XX:+UseSerialGC", SHARED);
    }

    @Test
    void memberWithALimitOrALargeHeapKeepsItsCaches() {
        assertThat(launcher.with("JANGADA_JAVA_OPTS", "-Xmx4g").options("etcd"))
                .doesNotContain(SHARED);
        launcher.containerMib(2048);
        assertThat(launcher.with("JANGADA_JAVA_OPTS", "").options("etcd")).doesNotContain(SHARED);
    }

    @ParameterizedTest
    @CsvSource({"80, 96", "93, 189", "127, 223"})
    void youngGenerationOfTheUserLeavesRoomForTheOldOne(long youngMib, long initialMib) {
        assertThat(launcher.with("JANGADA_JAVA_OPTS", "-Xmn" + youngMib + "m").options("etcd"))
                .contains("-Xms" + (initialMib << 10) + "k");
    }

    @Test
    void smallContainerSavesMemoryOutsideTheHeap() {
        launcher.containerMib(256);
        launcher.with("THEN", "echo arenas=$MALLOC_ARENA_MAX mmap=$MALLOC_MMAP_THRESHOLD_")
                .with("MALLOC_ARENA_MAX", "").with("MALLOC_MMAP_THRESHOLD_", "");

        assertThat(launcher.run("etcd").output())
                .contains("-XX:CICompilerCount=2", "arenas=2 mmap=131072")
                .doesNotContain("HugePages");
        launcher.containerMib(1024);
        assertThat(launcher.run("etcd").output()).contains("arenas=2 mmap=131072");
    }

    @Test
    void limitAboveTheMachinesMemoryDoesNotCount() {
        launcher.machineMib(768);
        launcher.containerMib(4096);

        assertThat(launcher.options("etcd")).contains(heap(388), memory(768));
    }

    @Test
    void systemWithoutProcIsAskedOrCountsAsLarge() throws IOException {
        Files.delete(launcher.file("proc/meminfo"));

        launcher.tool("sysctl", "echo " + bytes(768));
        assertThat(launcher.options("etcd")).contains(heap(388));

        launcher.tool("sysctl", "exit 1");
        launcher.tool("getconf", "[ $1 = PAGESIZE ] && echo 4096 || echo " + (384 << 8));
        assertThat(launcher.options("etcd")).contains(heap(164));

        launcher.tool("getconf", "echo undefined");
        assertThat(launcher.options("etcd")).contains(heap(1024));
    }

    @Test
    void clientCommandStaysWithinTheContainerAndKeepsTheCheapCollector() {
        launcher.containerMib(192);
        assertThat(launcher.options("etcdctl", "get", "k")).contains(heap(52));

        launcher.containerMib(4096);
        assertThat(launcher.options("etcdctl", "get", "k")).contains("-XX:+UseSerialGC");
    }

    @Test
    void serviceGetsTheLowestLimitOfItsGroupAndThoseAbove() {
        launcher.write("proc/self/cgroup", "0::/system.slice/jangada.service\n");
        launcher.write("sys/fs/cgroup/system.slice/jangada.service/memory.max", bytes(4096));
        launcher.write("sys/fs/cgroup/system.slice/jangada.service/memory.high", bytes(768));
        assertThat(launcher.options("etcd")).contains(heap(388));

        launcher.write("sys/fs/cgroup/system.slice/memory.max", bytes(384));
        assertThat(launcher.options("etcd")).contains(heap(164));
    }

    @Test
    void limitOfAGroupAboveIsSharedWithOthers() {
        launcher.write("proc/self/cgroup", "0::/pods/one\n");
        launcher.write("sys/fs/cgroup/pods/one/memory.max", "max\n");
        launcher.write("sys/fs/cgroup/pods/memory.max", bytes(16 << 10));

        assertThat(launcher.options("etcd")).contains(heap(1024));
    }

    /* Docker mounts the container's group at the root, while the process sees the whole path. */
    @Test
    void groupOfVersionOneIsFoundAtTheRootOfItsMount() {
        launcher.write("proc/self/cgroup",
                "5:cpu,cpuacct:/docker/a:b\n4:memory:/docker/a:b\n0::/\n");
        launcher.write("sys/fs/cgroup/memory/memory.limit_in_bytes", bytes(4096));

        assertThat(launcher.options("etcd")).contains(heap(2048));
    }

    @Test
    void groupOfVersionOneTellsTheLimitOfHiddenGroupsAboveIt() {
        launcher.write("proc/self/cgroup", "4:memory:/\n");
        launcher.write("sys/fs/cgroup/memory/memory.limit_in_bytes", NO_LIMIT_OF_VERSION_1);
        launcher.write("sys/fs/cgroup/memory/memory.stat", "cache 5\nhierarchical_memory_limit "
                + bytes(384) + "hierarchical_memsw_limit " + NO_LIMIT_OF_VERSION_1);

        assertThat(launcher.options("etcd")).contains(heap(164));
    }

    @Test
    void usersFigureForTheMemoryReplacesTheContainers() {
        launcher.containerMib(192);

        assertThat(launcher.with("JANGADA_JAVA_OPTS", "-XX:MaxRAM=768m").options("etcd"))
                .contains(heap(388));
        assertThat(launcher.with("JANGADA_JAVA_OPTS", "-XX:-UseContainerSupport").options("etcd"))
                .contains(heap(1024));
    }

    @ParameterizedTest
    @ValueSource(strings = {"8g", "8G", "8Gi", "8192m", "8589934592"})
    void variableSetsTheBudget(String size) {
        launcher.containerMib(192);

        assertThat(launcher.with("JANGADA_MEMORY", size).with("JANGADA_JAVA_OPTS", "-XX:MaxRAM=1g")
                .options("etcd")).containsOnlyOnce(heap(4096), memory(8192));
    }

    @ParameterizedTest
    @ValueSource(strings = {"8", "63m", "1.5g", "8GB", "-1g", "i", "9999999999t"})
    void malformedOrTinyBudgetIsRefused(String size) {
        Program.Result result = launcher.with("JANGADA_MEMORY", size).run("etcd");

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).isEqualTo("jangada: JANGADA_MEMORY is " + size
                + ", must be a size such as 512m or 8g, and at least 64m\n");
    }

    @Test
    void usersPercentageIsOfTheBudget() {
        launcher.with("JANGADA_MEMORY", "8g").with("JANGADA_JAVA_OPTS", "-XX:MaxRAMPercentage=25");

        assertThat(launcher.flags("etcd")).containsEntry("MaxHeapSize", String.valueOf(2L << 30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JANGADA_JAVA_OPTS", "JANGADA_SERVER_JAVA_OPTS", "JAVA_TOOL_OPTIONS",
        "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void newJdkDoesNotSeeMaxRam(String variable) {
        launcher.jdk("28");
        launcher.with(variable, "-XX:MaxRAM=1g -Da=b -XX:MaxRAM=8g -XX:MaxRAMPercentage=25")
                .with("THEN", "echo $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS");

        assertThat(launcher.run("etcd").output()).doesNotContain("MaxRAM=")
                .contains("-Da=b", heap(2048), memory(8192));
    }

    /* Kubernetes sets memory.high with the feature MemoryQoS. */
    @ParameterizedTest
    @CsvSource({"max, 20480, 2048", "max, 768, 768", "8589934592, 7168, 7168"})
    void throttleOfAContainerLowersTheBudgetButNeverRaisesIt(String limit, long highMib,
            long budgetMib) {
        launcher.write("proc/self/cgroup", "0::/\n");
        launcher.write("sys/fs/cgroup/memory.max", limit + "\n");
        launcher.write("sys/fs/cgroup/memory.high", bytes(highMib));

        assertThat(launcher.options("etcd")).contains(memory(budgetMib));
    }

    @Test
    void throttleOfAServiceIsItsBudget() {
        launcher.write("proc/self/cgroup", "0::/system.slice/jangada.service\n");
        launcher.write("sys/fs/cgroup/system.slice/jangada.service/memory.high", bytes(8192));

        assertThat(launcher.options("etcd")).contains(memory(8192));
    }

    /* systemd hides the file from a service with ProcSubset=pid. */
    @Test
    void limitCountsWithoutMeminfo() throws IOException {
        Files.delete(launcher.file("proc/meminfo"));
        launcher.containerMib(384);
        assertThat(launcher.options("etcd")).contains(heap(164));
    }

    private static String heap(long mib) {
        return "-Xmx" + (mib << 10) + "k";
    }

    private static String memory(long mib) {
        return "-Djangada.memory=" + (mib << 20);
    }

    private static String bytes(long mib) {
        return (mib << 20) + "\n";
    }
}
