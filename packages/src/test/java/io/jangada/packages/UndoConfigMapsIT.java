// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Undoes a compacted deletion under the real API server of Kubernetes, which keeps running. */
@Tag("thorough")
@Tag("packages")
class UndoConfigMapsIT {
    private static final String SHOW = "kubectl get configmaps --no-headers -o custom-columns=N:.metadata.name,U:.metadata.uid,D:.data.colour";
    private static final String UNDO = "undo /registry/configmaps/shop/ --prefix ";

    @Test
    void kubectlShowsTheDeletedConfigMapsAgain(@TempDir Path folder) throws Exception {
        Path dest = folder.resolve("backup");
        try (ControlPlane plane = new ControlPlane(folder);
                LoggedProcess backup = new LoggedProcess(folder.resolve("backup.log"))) {
            plane.startWithoutControllers();
            backup.start(jangada(plane, "backup run --max-lag=1s " + dest), List.of());
            Polling.until(backup::logged, Polling.PATIENCE, () -> hasSnapshot(dest));
            Namespace shop = Namespace.create(plane, "shop", folder);
            for (String colour : List.of("red", "green")) {
                shop.call("POST", "configmaps", Map.of("metadata", Map.of("name", colour + "-map"),
                        "data", Map.of("colour", colour)));
            }
            String before = shop.run(SHOW);
            assertThat(before).contains("red-map", "green-map");

            shop.run("kubectl delete configmaps --all");
            Polling.until(backup::logged, Polling.PATIENCE,
                    () -> run(plane, UNDO + "--backup " + dest).lines()
                            .filter(line -> line.contains("deleted 1 key at ")).count() == 2);
            String revision = shop.get("configmaps").at("/metadata/resourceVersion").asText();
            run(plane, "compaction --physical " + revision);
            assertThat(shop.run(SHOW)).doesNotContain("-map");

            String oldest = run(plane, UNDO + "--backup " + dest).lines()
                    .filter(line -> line.contains("--at")).toList().getLast();
            assertThat(oldest).as("only the backup has it").contains("--backup");
            assertThat(run(plane, UNDO + "--yes " + oldest.substring(oldest.indexOf("--at"))))
                    .contains("put back 2 keys");

            assertThat(shop.run(SHOW)).isEqualTo(before);
            shop.run("kubectl label configmap red-map state=back");
        }
    }

    private static boolean hasSnapshot(Path dest) {
        String[] files = dest.resolve("chain-000001").toFile().list();
        return files != null && Stream.of(files).anyMatch(name -> name.endsWith(".manifest.gz"));
    }

    private static String run(ControlPlane plane, String words) {
        try {
            return Programs.run(jangada(plane, words).toArray(String[]::new));
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static List<String> jangada(ControlPlane plane, String words) {
        List<String> command = new ArrayList<>(List.of("env",
                "JANGADA_JAVA_OPTS=" + LoggedProcess.JAVA_OPTIONS,
                Built.CLI.resolve("dist/bin/jangada").toString(), "--endpoints=" + plane.store(),
                "--command-timeout=60s", "--dial-timeout=60s"));
        command.addAll(List.of(words.split(" ")));
        return command;
    }
}
