// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md in which members are not connected. */
@Tag("program")
class RowsOfPeersIT {
    private static final String HERE = "127.0.0.1";

    /** The member that leads now. */
    static Host leader(List<Host> hosts) {
        List<Host> found = new ArrayList<>();
        Scene.await("a leader", () -> found.addAll(hosts.stream().filter(Host::leads).toList()));
        return found.getFirst();
    }

    @Row("Connection refused")
    void peerIsStopped(Scene scene) throws Exception {
        List<Host> hosts = scene.hosts(3);

        serveWithoutLast(hosts);

        scene.assertDiagnosed(hosts.getFirst());
    }

    /** The system accepts connections for a frozen process, too. */
    @Row.Slow
    @Row("no handshake within … ms")
    void peerIsFrozen(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        hosts.getLast().close();

        scene.own(new ServerSocket(URI.create(hosts.getLast().peerUrl()).getPort(), 50,
                InetAddress.getLoopbackAddress()));

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("is wanted, but this is")
    void anotherMemberHasThePort(Scene scene) throws Exception {
        List<Host> hosts = scene.hosts(3);
        serveWithoutLast(hosts);
        hosts.get(1).close();

        hosts.get(1).set("--listen-peer-urls=" + hosts.get(1).peerUrl() + ","
                + hosts.get(2).peerUrl()).serve();

        Scene.await("etcd's words", () -> scene.hasSeen("ignored streaming request; ID mismatch"));
        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("cluster … is not this member's cluster")
    void anotherClusterHasThePort(Scene scene) throws Exception {
        List<Host> hosts = scene.hosts(3);
        serveWithoutLast(hosts);

        hosts.getLast().knows(List.of(hosts.getLast())).start();

        Scene.await("etcd's words", () -> scene.hasSeen("\"error\": \"cluster ID mismatch\""));
        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("runs etcd, which cannot be in one cluster with Jangada")
    void oneMemberRunsEtcd(Scene scene) throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd (Debian: etcd-server)");
        List<Host> hosts = scene.hosts(3);
        serveWithoutLast(hosts);

        scene.own(new LoggedProcess(scene.folder().resolve("etcd.log"))).start(List.of("etcd"),
                hosts.getLast().flags());

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("this member was removed from the cluster")
    void removedWhileAway(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3, "--strict-reconfig-check=false");
        Host away = hosts.getLast();
        String id = away.id();
        away.close();
        Scene.await("the removal", () -> {
            hosts.getFirst().attempt("member", "remove", id);
            return !hosts.getFirst().run("member", "list").contains(id);
        });

        away.runToItsEnd();

        scene.assertDiagnosed(away);
    }

    @Row.Slow
    @Row("refusing a peer that runs a release older than 0.7.0")
    void peerIsTooOld(Scene scene) throws Exception {
        List<MemberProcess> members = scene.processes(3).members();
        members.getLast().launcher(Release.named("0.6.0").launcher());

        for (MemberProcess member : members) {
            member.start();
        }

        scene.assertDiagnosed(members.getFirst().clientEndpoint());
    }

    /** The second release is the last one that knows no origins. */
    @Row.Slow
    @Row("protocol versions … but this member speaks …")
    void earlierReleaseInARestoredCluster(Scene scene) throws Exception {
        Path snapshot = scene.cluster(1).getFirst().save();
        List<MemberProcess> members = scene.processes(3).members();
        for (MemberProcess member : members.subList(0, 2)) {
            assertThat(member.restore(snapshot).exitCode()).isZero();
            member.start();
        }

        members.getLast().launcher(Release.withVersion(2).launcher());
        members.getLast().start();

        scene.assertDiagnosed(members.getFirst().clientEndpoint());
    }

    @Row("belong to different clusters")
    void oneMemberIsRestored(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);

        hosts.getLast().restore(hosts.getFirst().save()).start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("a majority of the restored members has not started yet")
    void twoOfFiveAreRestored(Scene scene) throws Exception {
        Path snapshot = scene.cluster(1).getFirst().save();
        List<Host> hosts = scene.hosts(5);

        hosts.get(0).restore(snapshot).start();
        hosts.get(1).restore(snapshot).start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("closed the connection in the TLS handshake")
    void oneMemberHasNoTls(Scene scene) throws Exception {
        var authority = new TestAuthority(scene.folder(), "ours");
        List<Host> hosts = overTls(scene, authority);
        serveWithoutLast(hosts);
        Host plain = scene.host("m3", "--listen-peer-urls="
                + hosts.getLast().peerUrl().replace("https", "http"));

        plain.start();

        Scene.await("its warning", () -> scene.hasSeen("speaks TLS, this member does not"));
        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("the other end's certificate is out of date")
    void peerHasAnExpiredCertificate(Scene scene) throws Exception {
        var authority = new TestAuthority(scene.folder(), "ours");
        List<Host> hosts = overTls(scene, authority);
        serveWithoutLast(hosts);

        shows(hosts.getLast(), authority.expired("old", HERE)).start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("the other end's certificate is not accepted")
    void peerHasAnotherAuthority(Scene scene) throws Exception {
        List<Host> hosts = overTls(scene, new TestAuthority(scene.folder(), "ours"));
        serveWithoutLast(hosts);

        shows(hosts.getLast(), new TestAuthority(scene.folder(), "theirs").mutual("odd", HERE))
                .start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("the other end refuses this end's certificate")
    void peerWantsAnotherName(Scene scene) throws Exception {
        var authority = new TestAuthority(scene.folder(), "ours");
        List<Host> hosts = overTls(scene, authority);
        serveWithoutLast(hosts);

        hosts.getLast().set("--peer-trusted-ca-file="
                + new TestAuthority(scene.folder(), "theirs").file()).start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    /** The member reads its files before a handshake, and it goes on dialling the stopped member. */
    @Row("TLS files have changed and are no good")
    void halfRenewedCertificate(Scene scene) throws Exception {
        var authority = new TestAuthority(scene.folder(), "ours");
        List<Host> hosts = overTls(scene, authority);
        serveWithoutLast(hosts);

        Files.copy(authority.mutual("renewed", HERE).certificateFile(),
                Path.of(hosts.getFirst().flag("--peer-cert-file")),
                StandardCopyOption.REPLACE_EXISTING);
        Scene.await("a handshake", () -> {
            hosts.getFirst().attempt("endpoint", "status",
                    "--endpoints=" + hosts.getFirst().peerUrl(), "--command-timeout=200ms");
            return scene.hasHappened();
        });

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("has expired, peers will refuse it")
    void ownCertificateHasExpired(Scene scene) throws Exception {
        var authority = new TestAuthority(scene.folder(), "ours");
        Host host = overTls(scene, authority).getFirst();

        shows(host.knows(List.of(host)), authority.expired("old", HERE)).serve();

        scene.assertDiagnosed(host);
    }

    /** Bootstraps the cluster without its last member. So the doctor knows no client URL of that member. */
    private static void serveWithoutLast(List<Host> hosts) throws Exception {
        List<Host> majority = hosts.subList(0, hosts.size() - 1);
        for (Host host : majority) {
            host.start();
            host.waiveMissingFounders();
        }
        Host.serve(majority);
    }

    /** Three stopped members with certificates of {@code authority} for their peer ports. */
    private static List<Host> overTls(Scene scene, TestAuthority authority) throws IOException {
        List<Host> hosts = scene.hosts(3, "--peer-trusted-ca-file=" + authority.file());
        for (Host host : hosts) {
            String url = host.peerUrl().replace("http", "https");
            shows(host, authority.mutual(host.flag("--name"), HERE))
                    .set("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url);
        }
        hosts.forEach(host -> host.knows(hosts));
        return hosts;
    }

    private static Host shows(Host host, PeerTls files) {
        return host.set("--peer-cert-file=" + files.certificateFile(),
                "--peer-key-file=" + files.keyFile());
    }
}
