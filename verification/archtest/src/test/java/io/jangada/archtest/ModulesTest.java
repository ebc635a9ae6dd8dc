// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.RaftHost;
import io.jangada.testkit.EtcdCluster;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The library on the module path. */
@Tag("slow")
class ModulesTest {
    static final Set<String> MODULES = ModulePath.MODULES;
    /** The server may be on the class path, so every program sees these. */
    private static final Set<String> FOR_THE_SERVER = Set.of("io.jangada.wal.internal",
            "io.jangada.network.internal", "io.jangada.network.files.internal",
            "io.jangada.network.pem.internal", "io.jangada.network.tcp.internal",
            "io.jangada.raftnode.internal",
            "io.jangada.raftnode.status.internal", "io.jangada.raftnode.trace.internal",
            "io.jangada.raftnode.wire.internal", "io.jangada.mvcc.internal");

    @ParameterizedTest
    @FieldSource("MODULES")
    void hasADescriptorOfItsOwn(String name) {
        ModuleDescriptor descriptor = ModulePath.resolve(MODULES).findModule(name).orElseThrow()
                .reference().descriptor();
        assertThat(descriptor.isAutomatic()).isFalse();
        assertThat(descriptor.isOpen()).isFalse();
        assertThat(descriptor.exports().stream().filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .filter(Jars::isInternal)).as("internal packages that every module sees")
                .isSubsetOf(FOR_THE_SERVER);
    }

    /** Whoever requires the module can name every type in the signatures of what it exports. */
    @ParameterizedTest
    @FieldSource("MODULES")
    void showsOnlyTypesThatItsReadersSee(String name) {
        ModuleLayer layer = ModuleLayer.boot().defineModulesWithOneLoader(
                ModulePath.resolve(MODULES), ClassLoader.getPlatformClassLoader());
        ExportedSignatures signatures = new ExportedSignatures(
                layer.findModule(name).orElseThrow());
        assertThat(signatures.types()).as("exported types of " + name).hasSizeGreaterThan(10);
        assertThat(signatures.hidden()).isEmpty();
    }

    /** Maven splits the jars in this way for the tests of a modular project. */
    @Tag("thorough")
    @Test
    void theTestKitOnTheClassPathRunsWithTheLibraryOnTheModulePath(@TempDir Path directory)
            throws Exception {
        assertThat(java(directory, "--module-path",
                ModulePath.argument(ModulePath.resolve(Set.of("io.jangada.raftnode",
                        "io.netty.transport.classes.epoll"))),
                "--add-modules", "ALL-MODULE-PATH", "-cp", System.getProperty("java.class.path"),
                ClusterProgram.class.getName()))
                .contains("2 members on module io.jangada.raftnode")
                .doesNotContain("IllegalAccess");
    }

    /** A test of such a project. */
    static final class ClusterProgram {
        private ClusterProgram() {}

        public static void main(String[] arguments) throws Exception {
            try (EtcdCluster cluster = EtcdCluster.of(2)) {
                System.out.println(
                        cluster.members().size() + " members on " + RaftHost.class.getModule());
            }
        }
    }

    /** An embedder's program that requires raftnode alone: compiled, run in a JVM of its own, with TLS. */
    @Tag("thorough")
    @Test
    void anEmbeddersModuleCompilesAndRuns(@TempDir Path directory) throws Exception {
        String path = ModulePath.argument(ModulePath.resolve(Set.of("io.jangada.raftnode")));
        Path classes = directory.resolve("classes");
        assertThat(compile(path, classes)).isEmpty();

        assertThat(java(directory, "--module-path", path + File.pathSeparator + classes,
                "--module", "app/app.Main", directory.toString()))
                .contains("module app module io.jangada.raftnode Applied").contains("result=42")
                .doesNotContain("Exception");
    }

    /** Runs a JVM, which must succeed. Returns its output. */
    private static String java(Path directory, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        int status = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(output.toFile()).start().waitFor();
        String printed = Files.readString(output);
        assertThat(status).as(printed).isZero();
        return printed;
    }

    /** The compiler's errors; empty if the program compiles. */
    private static String compile(String modulePath, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null,
                StandardCharsets.UTF_8)) {
            StringWriter said = new StringWriter();
            boolean compiled = compiler.getTask(said, files, null,
                    List.of("--release", "25", "--module-path", modulePath, "-d",
                            classes.toString()),
                    null, files.getJavaFileObjects(Path.of("src/test/resources/modular"
                            + "/module-info.java"),
                            Path.of("src/test/resources/modular/app/Main.java")))
                    .call();
            return compiled ? "" : "not compiled: " + said;
        }
    }
}
