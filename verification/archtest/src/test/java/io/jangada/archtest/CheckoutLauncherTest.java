// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./jangada} with stubs for Maven and the program, which log their calls. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class CheckoutLauncherTest {
    private static final String DIST = "etcd/cli/target/quick/dist";
    private static final String TRAIN = "verification/benchmarks/train";

    @TempDir
    private Path root;

    @BeforeEach
    void createCheckout() throws Exception {
        Ran.stub(root.resolve("stubs/mvn"), "echo mvn on $JAVA_HOME >>calls");
        Ran.stub(root.resolve("etcd/cli/src/main/dist/lib/find-java.bash"),
                "find_java() { java_home=/jdk; }");
        Ran.stub(root.resolve(DIST + "/bin/jangada"),
                "echo $1 >>calls; [ $1 != train ] || touch " + DIST + "/lib/server-25.aot.seal");
        Files.createDirectories(root.resolve(DIST + "/lib"));
        Files.createDirectories(root.resolve("verification/benchmarks"));
        for (String script : List.of("jangada", TRAIN)) {
            Files.copy(Checkout.ROOT.resolve(script), root.resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    @Test
    void demoBuildsOnceOnTheNewJdkAndNeverTrains() throws Exception {
        assertThat(calls("./jangada demo; ./jangada put"))
                .containsExactly("mvn on /jdk", "demo", "put");
    }

    @Test
    void benchmarksTrainOnceForEachBuild() throws Exception {
        assertThat(calls(TRAIN + "; " + TRAIN + "; rm " + DIST + "/.built; " + TRAIN))
                .filteredOn(call -> !call.equals("--version"))
                .containsExactly("mvn on /jdk", "train", "mvn on /jdk", "train");
    }

    private List<String> calls(String script) throws Exception {
        Ran.in(root, List.of("bash", "-ec", script)).success();
        return Files.readAllLines(root.resolve("calls"));
    }
}
