// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.network.Network;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md in which there is no leader, or a member does not vote, or stops. */
@Tag("program")
class RowsOfVotesIT {

    @Row("etcdserver: no leader")
    void majorityIsStopped(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);

        hosts.subList(1, 3).forEach(Host::close);
        Metadata needsLeader = new Metadata();
        needsLeader.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        ManagedChannel channel = Transport.PLAIN.channel()
                .apply(URI.create(hosts.getFirst().endpoint()).getAuthority());
        scene.own(channel::shutdownNow);
        Scene.await("the loss of the leader", () -> hosts.getFirst()
                .run("endpoint", "status", "-w", "fields").contains("\"Leader\" : 0\n"));

        scene.shows(assertThrows(StatusRuntimeException.class,
                () -> KVGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(needsLeader))
                        .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))
                                .build()))
                .toString());

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row.Slow
    @Row("a first start needs all members")
    void founderNeverStarts(Scene scene) throws Exception {
        List<Host> hosts = scene.hosts(3);

        hosts.get(0).start();
        hosts.get(1).start();

        scene.assertDiagnosed(hosts.getFirst());
        List<Host> majority = hosts.subList(0, 2);
        majority.forEach(Host::waiveMissingFounders);
        Host.serve(majority);
        hosts.getLast().serve().put("key", "value");
    }

    @Row("member votes alone in a group that has others")
    void founderIsWiped(Scene scene) throws Exception {
        Host founder = scene.host("m1", "--strict-reconfig-check=false").serve();
        Host second = scene.host("m2");
        founder.add(second);

        founder.wipe().start();

        scene.assertDiagnosed(second);
    }

    /** The founder has lost everything. The others have kept their identity, and so the cluster's ID, and begin anew. */
    @Row.Slow
    @Row("there are two groups of this number")
    void bothSidesBeginAnew(Scene scene) throws Exception {
        Host founder = scene.host("m1", "--strict-reconfig-check=false").serve();
        List<Host> others = List.of(scene.host("m2"), scene.host("m3"));
        for (Host other : others) {
            founder.add(other);
        }
        others.getFirst().wipe().serve(); // Now its identity lists all three members.
        founder.wipe();
        others.forEach(Host::close);
        for (Host other : others) {
            for (String part : List.of("wal", "db", "snap", "peers")) {
                Folders.delete(other.path("member").resolve(part));
            }
            other.set("--initial-cluster-state=new").start();
            other.waiveMissingFounders();
        }

        Host.serve(others);
        founder.start();

        scene.assertDiagnosed(founder);
    }

    @Row.Slow
    @Row("nobody can be elected any more")
    void twoOfThreeAreWiped(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        hosts.forEach(Host::close);

        hosts.get(0).start();
        hosts.get(1).wipe().start();
        hosts.get(2).wipe().start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("member has different data than the other members")
    void differingData(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3, "--corrupt-check-time=300ms");

        hosts.getLast().falsify().start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    /** The first two releases differ in how deeply they let transactions nest, and their logs do not say which one wrote them. */
    @Row.Slow
    @Row("needs a snapshot")
    void beginsWithTheLogOfAnEarlierRelease(Scene scene) throws Exception {
        List<MemberProcess> members = scene.processes(3).members();
        List<MemberProcess> founders = members.subList(0, 2);
        for (MemberProcess member : founders) {
            member.launcher(Release.withVersion(2).launcher());
            member.start();
        }
        MemberProcess old = members.getFirst();
        Scene.await("the earlier release", old::isReady);
        TxnRequest.Builder deep = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))));
        for (int depth = 0; depth < 60; depth++) {
            deep = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(deep));
        }
        TxnRequest request = deep.build();
        assertThrows(StatusRuntimeException.class, () -> old.kv(60_000).txn(request),
                "the answer is too deep for this client");
        for (MemberProcess member : founders) {
            member.kill();
            member.launcher(Release.THIS_BUILD.launcher());
        }
        for (MemberProcess member : founders) {
            member.start();
        }
        founders.forEach(member -> member.awaitLogged(LoggedProcess.READY));

        members.getLast().start();

        scene.assertDiagnosed(old.clientEndpoint());
    }

    @Row.Slow
    @Row("OutOfMemoryError")
    void tinyHeap(Scene scene) throws Exception {
        MemberProcess member = scene.processes(1).members().getFirst();
        member.environment("JANGADA_JAVA_OPTS",
                MemberProcess.JAVA_OPTIONS + " -Xms4m -Xmn1m -Xmx4m");

        member.start();

        assertThat(member.awaitExit()).isEqualTo(3);
        scene.assertDiagnosed(member.clientEndpoint());
    }

    @Row("member stopped by an unexpected failure")
    void bugOnTheNodeLoop(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Host faulty = hosts.getLast();
        faulty.close();

        faulty.runToItsEnd(network -> Bug.in(Network.class, network, "send"));

        scene.assertDiagnosed(hosts.getFirst());
    }
}
