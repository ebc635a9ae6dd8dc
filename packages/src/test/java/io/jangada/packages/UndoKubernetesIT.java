// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Undoes compacted deletions under the real API server of Kubernetes, which keeps running. */
@Tag("thorough")
@Tag("packages")
class UndoKubernetesIT {
    private static final String SHOW = "kubectl get configmaps --no-headers -o custom-columns=N:.metadata.name,U:.metadata.uid,D:.data.colour";
    private static final String UNDO = "undo /registry/configmaps/shop/ --prefix ";
    private static final String SHOW_ALL = "kubectl get namespace/shop configmap/red-map service/web deployment/web widget/small"
            + " -o custom-columns=N:.metadata.name,U:.metadata.uid,D:.metadata.deletionTimestamp,P:.status.phase,IP:.spec.clusterIP";
    private static final String CONTROLLERS = "namespace,garbagecollector";
    private static final String NAMESAKES = """
            ---
            {apiVersion: example.com/v1, kind: region, metadata: {name: shop}}
            ---
            {apiVersion: example.com/v1, kind: widget, metadata: {name: shop}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}
            """;

    @Test
    void kubectlShowsTheDeletedObjectsAgain(@TempDir Path folder) throws Exception {
        Path dest = Files.createDirectory(folder.resolve("backups"));
        try (ControlPlane plane = new ControlPlane(folder);
                LoggedProcess backup = new LoggedProcess(folder.resolve("backup.log"))) {
            plane.startWithoutControllers();
            backup.start(jangada(plane, "backup run --max-lag=1s " + dest), List.of());
            Polling.until(backup::logged, Polling.PATIENCE, () -> hasSnapshot(dest));
            Namespace shop = Namespace.create(plane, "shop", folder);
            undoConfigMaps(shop, dest);
            undoNamespace(shop, Namespace.create(plane, "other", folder));
        }
    }

    private static void undoConfigMaps(Namespace shop, Path dest) throws Exception {
        ControlPlane plane = shop.plane();
        for (String colour : List.of("red", "green")) {
            shop.call("POST", "configmaps", Map.of("metadata", Map.of("name", colour + "-map"),
                    "data", Map.of("colour", colour)));
        }
        String before = shop.run(SHOW);
        assertThat(before).contains("red-map", "green-map");

        shop.run("kubectl delete configmaps --all");
        compact(shop);
        assertThat(shop.run(SHOW)).doesNotContain("-map");

        String oldest = run(plane, UNDO + "--backup " + dest).lines()
                .filter(line -> line.contains("--at")).toList().getLast();
        assertThat(oldest).as("only the backup has it").contains("--backup");
        assertThat(run(plane, UNDO + "--yes " + oldest.substring(oldest.indexOf("--at"))))
                .contains("put back 2 keys");

        assertThat(shop.run(SHOW)).isEqualTo(before);
        shop.run("kubectl label configmap red-map state=back");
    }

    /* A finalizer holds the first deletion up. The second one completes. */
    private static void undoNamespace(Namespace shop, Namespace other) throws Exception {
        createObjects(shop, other);
        String before = shop.run(SHOW_ALL);
        Member controllers = shop.plane().startControllers(CONTROLLERS);
        shop.run("kubectl delete namespace shop --wait=false");
        shop.run(
                "kubectl wait namespace/shop --for=condition=NamespaceFinalizersRemaining --timeout=5m");
        other.run("kubectl delete -f namesakes.yaml");
        controllers.close();

        assertThat(followPage(shop, 1, "")).contains("still terminating");
        followPage(shop, 0, " --overwrite");
        assertThat(shop.run(SHOW_ALL)).isEqualTo(before);
        assertThat(other.run("kubectl get -f namesakes.yaml --ignore-not-found")).isEmpty();

        shop.run("kubectl patch widget small --type=merge -p {\"metadata\":{\"finalizers\":null}}");
        controllers = shop.plane().startControllers(CONTROLLERS);
        shop.run("kubectl delete namespace shop");
        controllers.close();
        compact(shop);

        assertThat(followPage(shop, 0, "")).contains("Going back to revision", "of the backup");
        shop.plane().startControllers(CONTROLLERS);
        other.run("kubectl delete namespace other"); // Returns only once the controllers work.
        assertThat(shop.run(SHOW_ALL)).isEqualTo(before);
        shop.run("kubectl create configmap new");
    }

    private static void createObjects(Namespace shop, Namespace other) throws Exception {
        Files.writeString(shop.folder().resolve("definitions.yaml"),
                definition("widget", "Namespaced") + definition("region", "Cluster"));
        Files.writeString(shop.folder().resolve("namesakes.yaml"), NAMESAKES);
        shop.run("kubectl create --validate=false -f definitions.yaml");
        shop.run("kubectl wait -f definitions.yaml --for=condition=Established --timeout=5m");
        other.run("kubectl create --validate=false -f namesakes.yaml");
        shop.run("kubectl create service clusterip web --tcp=80");
        shop.run("kubectl create deployment web --image=none");
        shop.plane().call("POST", "/apis/example.com/v1/namespaces/shop/widgets",
                Map.of("apiVersion", "example.com/v1", "kind", "widget",
                        "metadata",
                        Map.of("name", "small", "finalizers", List.of("example.com/hold"))));
    }

    private static String definition(String kind, String scope) {
        return """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: %1$ss.example.com}
                spec:
                  group: example.com
                  scope: %2$s
                  names: {plural: %1$ss, kind: %1$s}
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
                ---
                """
                .formatted(kind, scope);
    }

    /** Runs the two commands for a namespace in docs/server/undo.md. */
    private static String followPage(Namespace shop, int exitCode, String flags) throws Exception {
        List<String> commands = Files.readAllLines(Path.of("../docs/server/undo.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("jangada undo /registry"))
                .map(line -> line.replace("jangada ", "").replace("backups",
                        shop.folder().resolve("backups").toString()))
                .toList();
        assertThat(commands).hasSize(2);
        String revision = Pattern
                .compile("(?:this deleted the Namespace|still terminating).* --at (\\d+)")
                .matcher(run(shop.plane(), commands.getFirst())).results().findFirst().orElseThrow()
                .group(1);
        return Programs.run(exitCode,
                jangada(shop.plane(), commands.getLast().replace("\"$revision\"", revision) + flags)
                        .toArray(String[]::new));
    }

    /** Compacts all earlier writes, once the backup has them. */
    private static void compact(Namespace shop) {
        String key = "/marker/" + UUID.randomUUID();
        run(shop.plane(), "put " + key + " x");
        String revision = Pattern.compile("\"revision\":(\\d+)")
                .matcher(run(shop.plane(), "del -w json " + key)).results().findFirst()
                .orElseThrow().group(1);
        Polling.until(() -> "the backup", Polling.PATIENCE,
                () -> run(shop.plane(),
                        "undo " + key + " --backup " + shop.folder().resolve("backups"))
                        .matches("(?s).*deleted 1 key (at|between) .*"));
        run(shop.plane(), "compaction --physical " + revision);
    }

    private static boolean hasSnapshot(Path dest) {
        return Stream.ofNullable(dest.toFile().listFiles()).flatMap(Stream::of)
                .flatMap(chain -> Stream.ofNullable(chain.list())).flatMap(Stream::of)
                .anyMatch(name -> name.endsWith(".manifest.gz"));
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
