// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.backup.undo.Undo;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undoes deletions from the cluster's own history. {@code -Djangada.etcd} names another etcd than the one on the PATH. */
@Tag("thorough")
@Tag("backups")
class UndoCommandTest {
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Path folder;

    UndoCommandTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : started) {
            one.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void putsBackDeletedKeysAndKeepsLaterWritesUnlessTold(String product) throws Exception {
        UndoScene scene = start(product);
        long living = scene.grant();
        long ended = scene.grant();
        scene.fill(2, "old");
        scene.put("/a/living", "old", living);
        scene.put("/a/ended", "old", ended);
        scene.put("/a/\033\udcff", "");
        String at = "--at=" + scene.deleteAll();
        scene.revoke(ended);
        scene.put("/a/1", "new");
        scene.put("/a/created", "new");

        assertThat(scene.undo(1, at, "--yes", "--with-leases"))
                .contains("changed later: \"/a/1\"", "lease has ended: \"/a/ended\"",
                        "may be a released lock: \"/a/living\"", "1 key: keep, created later",
                        "put back 3 keys", "--overwrite")
                .doesNotContain("\033");
        assertThat(scene.keys()).containsExactly("/a/\033\udcff=", "/a/0=old", "/a/1=new",
                "/a/created=new", "/a/living=old@" + living);

        scene.undo(0, at, "--yes", "--overwrite");
        assertThat(scene.keys()).hasSize(5).contains("/a/1=old", "/a/created=new");
        long revision = scene.revision();
        assertThat(scene.undo(0, at, "--yes", "--overwrite")).contains("nothing to write");
        assertThat(scene.revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void changesDuringThePromptDoNoHarm(String product) throws Exception {
        UndoScene scene = start(product);
        scene.fill(4, "old");
        long at = scene.deleteAll();
        scene.put("/a/1", "seen");
        scene.put("/a/2", "seen");

        assertThatThrownBy(() -> scene.undoWhile(at, folder, () -> {
            scene.put("/a/0", "unseen");
            scene.put("/a/1", "unseen");
            scene.compact();
            return true;
        })).hasMessageContaining("kept the later writes to 2 keys");

        assertThat(scene.keys()).containsExactly("/a/0=unseen", "/a/1=unseen", "/a/2=old",
                "/a/3=old");

        // A missing lease fails the whole transaction, and would hide a missing comparison above.
        long lease = scene.grant();
        scene.put("/a/leased", "old", lease);
        scene.undoWhile(scene.deleteAll(), folder, () -> {
            scene.revoke(lease);
            return true;
        });
        assertThat(scene.keys()).hasSize(4);
        assertThat(scene.lines).contains("put back 4 keys; left out 1 key whose lease has ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void skipsKeysThatWereWrittenAgainAfterTheirDeletion(String product) throws Exception {
        UndoScene scene = start(product);
        scene.fill(4, "old");
        long at = scene.revision();
        scene.put("/a/0", "newer");
        scene.put("/a/new", "newer");
        scene.deleteAll();
        scene.putAndDelete("/a/1");

        assertThatThrownBy(() -> scene.undoWhile(at, Undo.Changed.KEEP, folder, () -> {
            scene.putAndDelete("/a/2");
            scene.put("/b", "outside");
            return true;
        })).hasMessageContaining("skipped 2 keys");
        assertThat(scene.lines).filteredOn(line -> line.contains("\"/a/")).containsExactly(
                "  put back, without its later changes: \"/a/0\"",
                "  skip, written again after its deletion: \"/a/1\"",
                "  put back: \"/a/2\"", "  put back: \"/a/3\"",
                "  leave out, created later and deleted: \"/a/new\"",
                "  skip, written again after its deletion: \"/a/2\"");
        assertThat(scene.keys()).containsExactly("/a/0=old", "/a/3=old");

        scene.delete("/a/3");
        assertThat(scene.undo(1, "--at=" + at, "--yes")).contains("nothing to write",
                "skipped 3 keys");
        for (String flag : List.of("--ignore-history", "--overwrite")) {
            scene.deleteAll();
            scene.undo(0, "--at=" + at, "--yes", flag);
            assertThat(scene.keys()).containsExactly("/a/0=old", "/a/1=old", "/a/2=old",
                    "/a/3=old");
        }
    }

    @Test
    void retryAfterALostResponseDoesNotReviveAFinishedJob() throws Exception {
        UndoScene scene = start("jangada");
        scene.fill(1, "job");
        long at = scene.deleteAll();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        UndoScene lossy = behindProxy(scene, request -> {
            if (request instanceof TxnRequest txn && txn.getCompareCount() > 0
                    && isFirst.getAndSet(false)) {
                scene.deleteAll();
                throw Status.UNAVAILABLE.asRuntimeException();
            }
        });

        assertThat(lossy.undo(1, "--at=" + at, "--yes")).contains("skipped 1 key");
        assertThat(scene.keys()).isEmpty();
    }

    @Test
    void namesAKeyThatCameAndWentAfterTheLastCheck() throws Exception {
        UndoScene scene = start("jangada");
        scene.fill(1, "old");
        AtomicBoolean isArmed = new AtomicBoolean();
        UndoScene racing = behindProxy(scene, request -> {
            if (request instanceof RangeRequest && isArmed.getAndSet(false)) {
                scene.putAndDelete("/a/0");
            }
        });

        assertThatThrownBy(() -> racing.undoWhile(scene.deleteAll(), Undo.Changed.KEEP, folder,
                () -> isArmed.compareAndSet(false, true))).hasMessageContaining("restored 1 key");
        assertThat(racing.lines)
                .contains("  put back, but a client had just written and deleted it: \"/a/0\"");
    }

    @Test
    void refusesWithTheChoicesAndWritesNothing() throws Exception {
        UndoScene scene = start("jangada");
        scene.fill(4, "old");
        scene.compact();
        scene.deleteAll();
        long revision = scene.put("/b", "");
        String choice = "revision 6 deleted 4 keys: \"/a/0\", \"/a/1\", \"/a/2\", ...\n  undo it and all later"
                + " ones with: --at 5\n";

        assertThat(scene.undo(0)).contains(choice);
        assertThat(scene.undo(1, "--at=10m", "--yes")).contains("has no timestamps", choice);
        assertThat(scene.undo(1, "--at=4", "--yes")).contains("compacted revision 4", choice);
        assertThat(scene.undo(1, "--at=6", "--yes")).contains("itself a deletion", "--at 5");
        assertThat(scene.undo(1, "--at=7", "--yes")).contains("nothing to undo", choice);
        assertThat(scene.undo(1, "--at=8", "--yes")).contains("in the future", choice);
        assertThat(scene.undo(1, "--at=5")).contains("4 keys: put back", "without a terminal");
        assertThatThrownBy(() -> scene.undoWhile(5, folder, () -> false))
                .hasMessageContaining("not confirmed");
        assertThat(scene.revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void transactionsShrinkToTheLimitsOfTheCluster(String product) throws Exception {
        UndoScene scene = start(product, "--max-txn-ops=5", "--max-request-bytes=10000");
        scene.fill(40, "v".repeat(3_000));
        List<String> fitting = scene.keys();
        scene.put("/a/" + "1".repeat(6_000), ""); // Its comparison repeats the key.

        assertThat(scene.undo(1, "--at=" + scene.deleteAll(), "--yes"))
                .contains("request is too large", "refused 1 key");
        assertThat(scene.keys()).isEqualTo(fitting);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void raisesNoAlarmAtTheQuota(String product) throws Exception {
        UndoScene scene = start(product, "--quota-backend-bytes=3000000");
        String value = "v".repeat(100_000);
        scene.fill(9, value);
        long at = scene.deleteAll();

        assertThatThrownBy(() -> scene.undoWhile(at, folder, () -> {
            scene.put("/b", value.repeat(13));
            Polling.until(() -> "the size", Polling.PATIENCE,
                    () -> scene.client.maintenance().status(StatusRequest.getDefaultInstance())
                            .getDbSizeInUse() > 2_200_000);
            return true;
        })).hasMessageContaining("of its quota");
        assertThat(scene.undo(1, "--at=" + at)).contains("of its quota");
        assertThat(scene.keys()).isEmpty();
        assertThat(
                scene.client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jangada", "etcd"})
    void needsRightsOnlyOnThePrefix(String product) throws Exception {
        UndoScene scene = start(product, "--bcrypt-cost=4");
        scene.put("/a/leased", "old", scene.grant());
        scene.fill(1, "old");
        long at = scene.deleteAll();
        for (String command : List.of("user add root:r", "user grant-role root root",
                "user add u:p", "role add a",
                "role grant-permission a readwrite /a/ --prefix", "user grant-role u a",
                "auth enable")) {
            assertThat(Program.here(
                    (command + " --command-timeout=60s --endpoints=" + endpoint(scene)).split(" "))
                    .exitCode()).as(command).isZero();
        }

        assertThat(scene.undo(0, "--user=u:p")).contains("--at " + at);
        assertThat(scene.undo(0, "--user=u:p", "--at=" + at, "--yes", "--with-leases"))
                .contains("put back 2 keys");
        assertThat(Program.here("del", "/a/0", "--user=u:p", "--command-timeout=60s",
                "--endpoints=" + endpoint(scene)).exitCode()).isZero();
        assertThat(scene.undo(1, "--user=u:p", "--at=" + at, "--yes")).contains("skipped 1 key");
        assertThat(scene.undo(2, "--user=u:typo")).contains("authentication failed")
                .doesNotContain("--dest-user");
    }

    @Test
    void writesEachKeyOnceDespiteLostResponsesAndAnAbortedRun() throws Exception {
        UndoScene scene = start("jangada", "--max-txn-ops=2");
        scene.fill(8, "old");
        List<String> before = scene.keys();
        long at = scene.deleteAll();
        Queue<Status> faults = new ConcurrentLinkedQueue<>(List.of(Status.UNAVAILABLE,
                Status.DEADLINE_EXCEEDED, Status.PERMISSION_DENIED));
        UndoScene lossy = behindProxy(scene, request -> {
            if (request instanceof TxnRequest txn && txn.getCompareCount() > 0) {
                Status fault = faults.remove();
                if (!fault.isOk()) {
                    throw fault.asRuntimeException();
                }
            }
        });

        assertThat(lossy.undo(1, "--at=" + at, "--yes")).contains("At least 4 of 8 keys")
                .doesNotContain("changed later", "skip");
        assertThat(scene.undo(0, "--at=" + at, "--yes")).contains("put back 2 keys");
        assertThat(scene.keys()).isEqualTo(before);
        assertThat(scene.revision()).isEqualTo(at + 1 + 4);
    }

    @Test
    void aCompactionBetweenTwoPagesGivesNoPartialPlan() throws Exception {
        UndoScene scene = start("jangada");
        scene.fill(20, "old");
        long at = scene.deleteAll();
        UndoScene compacting = behindProxy(scene, request -> {
            if (request instanceof RangeRequest range && range.getLimit() > 0) {
                scene.compact();
            }
        });

        assertThat(compacting.undo(1, "--at=" + at, "--yes"))
                .contains("has compacted revision " + at);
        assertThat(scene.keys()).isEmpty();
    }

    @Test
    void worksThroughAProxyThatDropsProgressRequests() throws Exception {
        UndoScene scene = start("jangada");
        scene.fill(2, "old");
        String at = "--at=" + scene.deleteAll();
        scene.putAndDelete("/a/0");
        MeddlingProxy proxy = keep(new MeddlingProxy(endpoint(scene), _ -> {}));
        proxy.dropProgressRequests();
        UndoScene proxied = keep(new UndoScene(proxy.endpoint()));

        assertThat(proxied.undo(0)).contains("--at 3", "cannot confirm");
        assertThat(proxied.undo(1, at, "--yes")).contains("skipped 1 key");
        assertThat(scene.keys()).containsExactly("/a/1=old");
    }

    /** The proxy hides the revisions outside its namespace, and caches serializable reads. */
    @Test
    void worksThroughEtcdsProxyWithANamespace() throws Exception {
        UndoScene member = start("etcd");
        String address = MemberUrls.free("proxy").clientUrl().replace("http://", "");
        keep(new LoggedProcess(folder.resolve("proxy.log")))
                .start(List.of(System.getProperty("jangada.etcd", "etcd"), "grpc-proxy", "start"),
                        List.of("--endpoints=" + endpoint(member), "--listen-addr=" + address,
                                "--namespace=/tenant"))
                .says("listening for gRPC proxy");
        UndoScene scene = keep(new UndoScene(address));
        scene.fill(2, "old");
        String at = "--at=" + scene.deleteAll();
        member.put("outside", "hidden");
        scene.putAndDelete("/a/0");

        assertThat(scene.undo(1, at, "--yes")).contains("skipped 1 key");
        assertThat(scene.keys()).containsExactly("/a/1=old");

        member.compact();
        assertThat(scene.undo(1, at, "--yes"))
                .contains("choose revision " + member.revision() + " or later");
    }

    @Test
    void leaseDoesNotHideThatAnOlderValueReturns() throws Exception {
        UndoScene scene = start("jangada");
        long lease = scene.grant();
        long moment = scene.put("/a/user", "admin", lease);
        scene.put("/a/user", "guest", lease);
        scene.deleteAll();

        assertThat(scene.undo(0, "--at=" + moment, "--yes", "--with-leases"))
                .contains("without its later changes");
    }

    @Test
    void writesNoKeyWithALeaseUnlessAsked() throws Exception {
        UndoScene scene = start("jangada");
        long lease = scene.grant();
        scene.put("/a/config", "old");
        scene.put("/a/lock", "", lease);
        scene.put("/a/leader", "old", lease);
        scene.put("/a/taken", "old");
        scene.put("/a/events/app/1", "not from Kubernetes", lease);
        String at = "--at=" + scene.deleteAll();
        scene.put("/a/leader", "new");
        scene.put("/a/taken", "new", lease);

        assertThat(scene.undo(1, at, "--yes", "--overwrite", "--ignore-history"))
                .contains("has a lease: \"/a/lock\"", "left out 4 keys", "--with-leases");
        assertThat(scene.keys()).containsExactly("/a/config=old", "/a/leader=new",
                "/a/taken=new@" + lease);

        scene.undo(0, at, "--yes", "--overwrite", "--with-leases");
        assertThat(scene.keys()).hasSize(5).contains("/a/lock=@" + lease, "/a/taken=old");
    }

    @Test
    void kubernetesEventsAreLeftOutWithoutAFailure() throws Exception {
        UndoScene scene = start("jangada");
        long lease = scene.grant();
        scene.put("/a/configmaps/shop/1", "{}");
        scene.put("/a/events/shop/1", "k8s\0", lease);
        scene.put("/a/events/shop/2", "k8s:enc:aescbc", lease);
        scene.put("/a/events/shop/3", "{\"kind\":\"Event\"}", lease);

        assertThat(scene.undo(0, "--at=" + scene.deleteAll(), "--yes"))
                .contains("3 keys: leave out, Kubernetes Event");
        assertThat(scene.keys()).containsExactly("/a/configmaps/shop/1={}");
    }

    @Test
    void refusesAnEncryptedNamespaceThatMayBeTerminating() throws Exception {
        UndoScene scene = start("jangada");
        String shop = "--kubernetes-namespace=shop";
        scene.put("/a/namespaces/shop", "k8s:enc:created");
        scene.put("/a/namespaces/shop", "k8s:enc:labelled");
        scene.put("/a/secrets/shop/db", "k8s:enc:secret");
        List<String> before = scene.keys();
        scene.put("/a/namespaces/shop", "k8s:enc:terminating");
        scene.delete("/a/secrets/shop/db");
        scene.put("/a/namespaces/shop", "k8s:enc:conditions");

        assertThat(scene.undo(1, shop, "--at=" + scene.deleteAll(), "--yes"))
                .contains("may be terminating", "--assume-active");
        assertThat(scene.undo(1, shop, "--at=5", "--yes")).contains("written at revision 5");
        assertThat(scene.keys()).isEmpty();
        scene.undo(0, shop, "--at=4", "--yes", "--assume-active");
        assertThat(scene.keys()).isEqualTo(before);
    }

    @Test
    void outlastsTheLeader() throws Exception {
        List<MemberUrls> urls = List.of(MemberUrls.free("m1"), MemberUrls.free("m2"),
                MemberUrls.free("m3"));
        Map<String, EtcdServer> members = new HashMap<>();
        started.push(() -> members.values().forEach(EtcdServer::close));
        for (MemberUrls one : urls) {
            members.put(one.endpoint(), EtcdServer.start(ServerFlags.config(
                    FlagValues.of(FlagArguments.parse(one.flags(folder.resolve(one.name()), urls)),
                            Map.of()))));
        }
        members.values().forEach(member -> member.ready().join());
        UndoScene scene = keep(new UndoScene(members.keySet().toArray(String[]::new)));
        scene.fill(2, "old");

        scene.undoWhile(scene.deleteAll(), folder, () -> {
            String leader = Collections.max(members.keySet(), Comparator.comparing(endpoint -> {
                StatusResponse status = scene.client.maintenance(endpoint)
                        .status(StatusRequest.getDefaultInstance());
                return status.getLeader() == status.getHeader().getMemberId();
            }));
            Objects.requireNonNull(members.remove(leader)).close();
            return true;
        });

        assertThat(keep(new UndoScene(members.keySet().toArray(String[]::new))).keys())
                .containsExactly("/a/0=old", "/a/1=old");
    }

    private UndoScene start(String product, String... flags) throws Exception {
        if (product.equals("jangada")) {
            return keep(
                    new UndoScene(keep(new ServerHere(folder.resolve("data"), flags)).endpoint()));
        }
        assumeTrue(EtcdProcess.isInstalled(), "needs etcd");
        MemberUrls urls = MemberUrls.free("e1");
        List<String> all = urls.flags(folder.resolve("data"), List.of(urls));
        all.addAll(List.of(flags));
        keep(new LoggedProcess(folder.resolve("log")))
                .start(List.of(System.getProperty("jangada.etcd", "etcd")), all).awaitReady();
        return keep(new UndoScene(urls.endpoint()));
    }

    private UndoScene behindProxy(UndoScene scene, Consumer<Object> afterRequest)
            throws IOException {
        return keep(
                new UndoScene(keep(new MeddlingProxy(endpoint(scene), afterRequest)).endpoint()));
    }

    private static String endpoint(UndoScene scene) {
        return scene.client.endpoints().getFirst();
    }

    private <T extends AutoCloseable> T keep(T one) {
        started.push(one);
        return one;
    }
}
