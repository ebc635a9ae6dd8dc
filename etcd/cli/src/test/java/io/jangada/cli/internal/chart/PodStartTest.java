// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.health.MemberView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows a release with real members. The pods' names need a hosts file, which a JVM accepts only at its start. So a child JVM runs them. */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class PodStartTest {
    private static final int POD_COUNT = 4;
    private static final String DATA = "data";

    @Test
    void podsFoundJoinAndWait(@TempDir Path folder) throws IOException {
        Path hosts = Files.write(folder.resolve("hosts"), LoopbackPod.hosts(POD_COUNT));
        try (var child = new LoggedProcess(folder.resolve("log"))) {
            child.start(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    LoggedProcess.JAVA_OPTIONS, "-XX:+UseSerialGC", "-Djdk.net.hosts.file=" + hosts,
                    "-cp", System.getProperty("java.class.path")),
                    List.of(PodStartTest.class.getName(), folder.toString())).exits(0);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((_, failed) -> {
            failed.printStackTrace();
            System.exit(1);
        });
        Path folder = Path.of(arguments[0]);
        var api = new StandInApi(folder);
        List<Integer> ports = FreePorts.reserve(3);
        List<LoopbackPod> pods = IntStream.range(0, POD_COUNT)
                .mapToObj(ordinal -> new LoopbackPod(ordinal, ports, folder, api)).toList();

        flagsForOneMemberAreRefused(pods.getFirst());
        api.scale(3);
        threePodsFoundTheProposedCluster(pods);
        api.scale(POD_COUNT);
        aNewPodWaitsUntilItIsAdded(pods.getLast(), pods.getFirst());
        for (LoopbackPod pod : pods) {
            pod.stop();
        }
        api.scale(1);
        dataInAnotherDirectoryPreventsAFounding(pods.getFirst());
        aFoundedReleaseNeverBeginsAgain(new LoopbackPod(0, ports, folder.resolve("new"), api));
        aFounderThatIsKilledBeforeItHasALogGoesOn(
                new LoopbackPod(0, ports, folder.resolve("killed"), api));
        api.close();
        anEmptyPodWaitsForTheApi(new LoopbackPod(0, ports, folder.resolve("new"), api));
        aRestartedMemberShowsItsEntriesWithoutApiOrQuorum(pods.getFirst());
        System.exit(0);
    }

    private static void flagsForOneMemberAreRefused(LoopbackPod pod) {
        assertThatThrownBy(() -> pod.start(DATA, "--force-new-cluster"))
                .hasMessageContaining("restore.fromMember");
        assertThatThrownBy(() -> pod.prepare(DATA, "--name=other-0").awaitConfig())
                .hasMessageContaining("must be the pod's name");
    }

    private static void threePodsFoundTheProposedCluster(List<LoopbackPod> pods) throws Exception {
        LoopbackPod first = pods.getFirst();
        first.start(DATA);
        String proposal = first.awaitWaiting("pod 1 may hold data, and does not answer");
        WaitingPort second = pods.get(1).agree(proposal);
        WaitingPort third = pods.get(2).agree(proposal);
        assertThat(first.awaitView()).returns(proposal, MemberView::cluster)
                .returns(false, MemberView::hasEntries).returns("", MemberView::leader);

        second.close();
        pods.get(1).start(DATA);
        assertThat(pods.get(1).awaitView()).as("a first start needs all founders")
                .returns(proposal, MemberView::cluster).returns(false, MemberView::hasEntries);

        third.close();
        pods.get(2).start(DATA);
        assertThat(first.awaitReady().hasEntries()).isTrue();
        MemberView late = pods.get(2).awaitReady();
        assertThat(late).returns(proposal, MemberView::cluster).returns(first.awaitView().origin(),
                MemberView::origin);
        assertThat(late.members()).hasSize(3).contains(late.id());
    }

    private static void aNewPodWaitsUntilItIsAdded(LoopbackPod pod, LoopbackPod member)
            throws Exception {
        pod.start(DATA);
        pod.awaitWaiting("no running member lists this pod yet");
        ManagedChannel channel = Grpc
                .newChannelBuilder(member.endpoint(), InsecureChannelCredentials.create()).build();
        Polling.until(() -> "a fourth member", Polling.PATIENCE, () -> {
            try {
                return member.awaitView().members().size() == POD_COUNT || ClusterGrpc
                        .newBlockingStub(channel)
                        .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(pod.peerUrl()).build())
                        .hasMember();
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
        channel.shutdownNow();
        assertThat(Stream.of(pod.awaitReady(), member.awaitView())
                .map(view -> view.cluster() + view.origin()).distinct()).hasSize(1);
    }

    private static void dataInAnotherDirectoryPreventsAFounding(LoopbackPod pod) throws Exception {
        pod.start("elsewhere");
        assertThat(pod.awaitWaiting("holds a member's data, but is not the --data-dir")).isEmpty();
        pod.stop();
    }

    private static void aFoundedReleaseNeverBeginsAgain(LoopbackPod pod) throws Exception {
        pod.start(DATA, "--initial-cluster-state=existing");
        assertThat(pod.awaitWaiting("the only member has lost its data")).isEmpty();
        pod.stop();
    }

    private static void aFounderThatIsKilledBeforeItHasALogGoesOn(LoopbackPod pod)
            throws Exception {
        PodStart first = pod.prepare(DATA);
        Files.createFile(
                Files.createDirectories(first.restartConfig().dataDir()).resolve("gc.log"));
        ServerConfig founding = first.awaitConfig();
        DataDirectory.open(founding.dataDir(), () -> DataDirectory.Identity.of(founding)).close();

        assertThat(pod.prepare(DATA).awaitConfig().initialClusterState())
                .isEqualTo(InitialClusterState.NEW);
        pod.start(DATA);
        assertThat(pod.awaitReady().hasEntries()).isTrue();
        first.finish();
        pod.stop();
        assertThat(pod.prepare(DATA, "--name=orders").awaitConfig().initialClusterState())
                .isEqualTo(InitialClusterState.EXISTING);
    }

    private static void anEmptyPodWaitsForTheApi(LoopbackPod pod) throws Exception {
        pod.start(DATA);
        assertThat(pod.awaitWaiting("cannot ask the Kubernetes API")).isEmpty();
        pod.stop();
    }

    private static void aRestartedMemberShowsItsEntriesWithoutApiOrQuorum(LoopbackPod pod)
            throws Exception {
        pod.start(DATA);
        assertThat(pod.awaitView()).returns(true, MemberView::hasEntries).returns("",
                MemberView::leader);
        pod.stop();
    }
}
