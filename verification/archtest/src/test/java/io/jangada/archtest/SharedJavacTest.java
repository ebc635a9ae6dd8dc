// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compiles with config/shared-javac in a small checkout, in which a stub stands in for the real javac. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
@Tag("slow")
class SharedJavacTest {
    private static final String SCRIPT = "config/shared-javac/javac";

    private final Path root;
    private final Path address;
    private final LoggedProcess compiler;

    SharedJavacTest(@TempDir Path folder) {
        root = folder.resolve("a checkout");
        address = root.resolve("target/shared-javac");
        compiler = new LoggedProcess(folder.resolve("log"));
    }

    @BeforeEach
    void start() throws Exception {
        Files.createDirectories(root.resolve(SCRIPT).getParent());
        Files.copy(Checkout.ROOT.resolve(SCRIPT), root.resolve(SCRIPT),
                StandardCopyOption.COPY_ATTRIBUTES);
        Ran.stub(root.resolve("etcd/cli/src/main/dist/lib/find-java.bash"),
                "find_java() { java_home=.; }");
        Ran.stub(root.resolve("bin/javac"), "echo real javac; exit 7");
        compiler.start(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        LoggedProcess.JAVA_OPTIONS),
                List.of(Checkout.ROOT.resolve("config/shared-javac/SharedJavac.java").toString(),
                        address.toString()));
        Ran.in(root, List.of("bash", SCRIPT, "--await")).success();
    }

    @AfterEach
    void stop() {
        compiler.close();
    }

    @Test
    void passesOnTheExitCodeAndTheOutput() throws Exception {
        assertThat(compile("class A {}").success()).isEmpty();
        assertThat(root.resolve("A.class")).exists();

        Ran failed = compile("class A { Missing field; }");

        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("A.java:1: ", "Missing");
    }

    @Test
    void theRealJavacRunsAfterAWrongSecretAndWithoutTheSharedOne() throws Exception {
        String[] words = Files.readString(address).split(" ", 4);
        words[2] = "guessed";
        Files.writeString(address, String.join(" ", words));
        assertRealJavacRuns();

        compiler.close();
        assertRealJavacRuns();

        Files.delete(address);
        assertRealJavacRuns();
    }

    private void assertRealJavacRuns() throws Exception {
        Ran ran = compile("class A {}");

        assertThat(ran.exitCode()).isEqualTo(7);
        assertThat(ran.output()).isEqualTo("real javac\n");
        assertThat(root.resolve("A.class")).doesNotExist();
    }

    private Ran compile(String source) throws IOException, InterruptedException {
        return Ran.in(root, List.of("bash", SCRIPT, "-J-Xms600m",
                Files.writeString(root.resolve("A.java"), source).toString()));
    }
}
