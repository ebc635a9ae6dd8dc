// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.harness.FreePorts;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.server.EtcdServer;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Allowance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports directories whose log has entries that the database lacks. The expected results are those of etcd 3.7.1's source. */
@Tag("slow")
class EtcdEntriesTest {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final String LEARNER = ",\"isLearner\":true";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @Test
    void usersLogInWithThePasswordsFromTheLog() throws Exception {
        Client client = imported(withRoot().request(addUser("added", "first"))
                .request(addUser("changed", "first")).request(changeHash("changed", hash("second")))
                .request(enableAuth()));

        assertThat(client.login("added", "first")).isTrue();
        assertThat(client.login("changed", "first")).isFalse();
        assertThat(client.login("changed", "second")).isTrue();
    }

    @Test
    void plainPasswordsFromEtcd34AreHashed() throws Exception {
        Client client = imported(withRoot()
                .request(request().setAuthUserAdd(
                        AuthUserAddRequest.newBuilder().setName("added").setPassword("first")))
                .request(addUser("changed", "first"))
                .request(request().setAuthUserChangePassword(AuthUserChangePasswordRequest
                        .newBuilder().setName("changed").setPassword("second")))
                .request(enableAuth()));

        assertThat(client.login("added", "first")).isTrue();
        assertThat(client.login("changed", "second")).isTrue();
    }

    @Test
    void hashesAreDecodedAsInGo() throws Exception {
        Client client = imported(withRoot().request(addUser("ann", "first"))
                .request(changeHash("ann", "\r\n" + hash("second")))
                .request(changeHash("ann", "no Base64 !!")).request(changeHash("ann", "bm9uZQ"))
                .request(enableAuth()));

        assertThat(client.login("ann", "second")).isTrue();
    }

    @Test
    void compactionsAlarmsAndLeasesNeedNoUser() throws Exception {
        Client client = asRoot(imported(withRoot().request(put("a")).request(put("b"))
                .request(grant(5, 1_000)).request(grant(6, 1_000))
                .request(request().setPut(PutRequest.newBuilder().setKey(bytes("c")).setLease(6)))
                .request(enableAuth())
                .request(request().setCompaction(CompactionRequest.newBuilder().setRevision(3)))
                .request(grant(7, 1_000)).request(revoke(5)).request(revoke(6))
                .request(alarm(AlarmType.NOSPACE_VALUE, 77))));

        assertThat(client.maintenance().hashKV(HashKVRequest.getDefaultInstance())
                .getCompactRevision()).isEqualTo(3);
        assertThat(leases(client)).as("a lease with keys needs a user").containsExactly(6L, 7L);
        assertThat(alarms(client)).containsExactly("1 of 77");
    }

    @Test
    void writesNeedTheUserAndTheRevisionInTheirHeader() throws Exception {
        long revision = 7; // One for a new store, two for root, four for ann and her role.
        Client client = asRoot(imported(withRoot().request(addUser("ann", "p"))
                .request(addRole("r")).request(grantRole("ann", "r"))
                .request(permit("r", "a", "f", Permission.Type.WRITE)).request(enableAuth())
                .request(by("ann", revision, put("allowed")))
                .request(by("ann", revision - 1, put("before")))
                .request(by("ann", revision, put("outside"))).request(put("anonymous"))
                .request(by("ann", revision, txn(putOp("dark"), RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(bytes("a"))))))
                .request(by("ann", revision, request().setDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes("allowed"))
                                .setPrevKv(true))))));

        assertThat(keys(client)).containsExactly("allowed");
    }

    /** The tree of these permissions has "c" at its top. The search for "e" passes it only if the range ends after "c". */
    @Test
    void rangeThatEndsBeforeItsKeyIsPermittedAsInEtcd() throws Exception {
        EtcdDirectory directory = withRoot().request(addUser("ann", "p")).request(addRole("r"))
                .request(grantRole("ann", "r"));
        for (String key : List.of("a", "c", "e")) {
            directory.request(permit("r", key, key + "z", Permission.Type.READWRITE));
        }
        directory.request(enableAuth());
        for (String range : List.of("ca", "ea", "ec", "ed")) {
            directory.request(by("ann", 9, txn(putOp(range), RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(bytes(range.substring(0, 1)))
                            .setRangeEnd(bytes(range.substring(1)))))));
        }

        assertThat(keys(asRoot(imported(directory)))).containsExactly("ca", "ed");
    }

    @Test
    void grantReplacesOnlyTheFirstPermissionWithItsKey() throws Exception {
        Client client = imported(EtcdDirectory.in(folder).request(addRole("r"))
                .request(permit("r", "a", "z", Permission.Type.READ))
                .request(permit("r", "a", "c", Permission.Type.WRITE))
                .request(permit("r", "a", "c", Permission.Type.READ))
                .request(permit("r", "a", "z", Permission.Type.READWRITE)));

        assertThat(client.auth().roleGet(AuthRoleGetRequest.newBuilder().setRole("r").build())
                .getPermList())
                .map(one -> one.getRangeEnd().toStringUtf8() + " " + one.getPermType())
                .containsExactly("z READWRITE", "c WRITE", "c READ");
    }

    @Test
    void shortLeaseGetsTheMinimumTime() throws Exception {
        Path data = EtcdDirectory.in(folder).request(grant(5, -1)).write();
        Client client = start(OneMember.config(data).heartbeatIntervalMillis(1_000)
                .electionTimeoutMillis(50_000).build());

        assertThat(client.leases()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(5).build())
                .getGrantedTTL()).isEqualTo(75);
    }

    @Test
    void alarmsOfAnyTypeAreKeptAndNoSpaceRefusesWrites() throws Exception {
        Client client = imported(EtcdDirectory.in(folder).request(alarm(7, 77)).request(put("a"))
                .request(alarm(AlarmType.NOSPACE_VALUE, 77)).request(put("b"))
                .request(grant(5, 1_000)));

        assertThat(alarms(client)).containsExactly("1 of 77", "7 of 77");
        assertThat(keys(client)).containsExactly("a");
        assertThat(leases(client)).isEmpty();
    }

    @Test
    void requestOfVersion2PublishesAMember() throws Exception {
        Client client = imported(EtcdDirectory.in(folder)
                .change(ConfChangeType.ADD_LEARNER_NODE, 0xab, learner(0xab, port()))
                .data(version2("PUT", "/0/members/ab/attributes", "{\"name\":\"bare\"}"))
                .change(ConfChangeType.ADD_LEARNER_NODE, 0xcd, learner(0xcd, port()))
                .data(EtcdDirectory.message(1L, version2("PUT", "/0/members/cd/attributes",
                        "{\"name\":\"wrapped\",\"clientURLs\":[\"http://127.0.0.1:1\"]}")))
                .data(version2("PUT", "/0/version", "3.5.0")).data(version2("SYNC", "", ""))
                // As a request of version 3, the value would be a put of the key "k".
                .data(version2("PUT", "", "\n\u0001k")));

        assertThat(members(client)).map(one -> one.getName() + one.getClientURLsList())
                .contains("bare[]", "wrapped[http://127.0.0.1:1]");
        assertThat(keys(client)).isEmpty();
    }

    @Test
    void changesOfTheMembersTakeEffectUnlessEtcdSkipsThem() throws Exception {
        int first = port();
        int moved = port();
        int last = port();
        Client client = imported(EtcdDirectory.in(folder)
                .change(ConfChangeType.ADD_LEARNER_NODE, 2, learner(2, first))
                .change(ConfChangeType.ADD_LEARNER_NODE, 2, learner(2, port())) // The ID exists.
                .change(ConfChangeType.ADD_LEARNER_NODE, 3, learner(3, first)) // The URL exists.
                .change(ConfChangeType.ADD_LEARNER_NODE, 4, learner(4, port()))
                .change(ConfChangeType.ADD_LEARNER_NODE, 5, learner(5, port())) // Too many learners.
                .change(ConfChangeType.UPDATE_NODE, 2, EtcdDirectory.json(2, moved, ""))
                .change(ConfChangeType.REMOVE_NODE, 6, "") // No such member, so the ID stays free.
                .request(alarm(AlarmType.NOSPACE_VALUE, 4))
                .change(ConfChangeType.REMOVE_NODE, 4, "")
                .change(ConfChangeType.ADD_LEARNER_NODE, 4, learner(4, port())) // It was removed.
                .change(ConfChangeType.ADD_LEARNER_NODE, 6, learner(6, last))
                .change(ConfChangeType.UPDATE_NODE, 6, EtcdDirectory.json(6, moved, "")));

        assertThat(members(client)).filteredOn(Member::getIsLearner)
                .map(one -> one.getID() + " " + one.getPeerURLsList())
                .containsExactly("2 [http://127.0.0.1:" + moved + "]",
                        "6 [http://127.0.0.1:" + last + "]");
        assertThat(alarms(client)).as("the alarm of the removed member").containsExactly("1 of 4");
    }

    /** Member 2 has the change in its database, and member 1 only in its log. Each needs the other for its quorum. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voterFromTheLogFormsTheClusterWithTheOthers(boolean isPromoted) throws Exception {
        List<Integer> ports = FreePorts.reserve(2);
        List<String> voters = List.of(EtcdDirectory.json(1, ports.get(0), ""),
                EtcdDirectory.json(2, ports.get(1), ""));
        EtcdDirectory behind = new EtcdDirectory(folder.resolve("1"), 1, 10, voters.subList(0, 1));
        if (isPromoted) {
            behind.change(ConfChangeType.ADD_LEARNER_NODE, 2, learner(2, ports.get(1)))
                    .change(ConfChangeType.ADD_NODE, 2, "{\"id\":2,\"isPromote\":true}");
        } else {
            behind.data(ByteString.EMPTY).change(ConfChangeType.ADD_NODE, 2, voters.get(1));
        }
        List<Path> directories = List.of(behind.request(put("a")).write(),
                new EtcdDirectory(folder.resolve("2"), 2, 12, voters).write());
        List<EtcdServer> servers = new ArrayList<>();
        for (int i = 0; i < directories.size(); i++) {
            String url = "http://127.0.0.1:" + ports.get(i);
            servers.add(EtcdServer.start(OneMember.config(directories.get(i)).listenPeerUrls(url)
                    .initialAdvertisePeerUrls(url).electionTimeoutMillis(500).build()));
            opened.push(servers.getLast());
        }

        for (EtcdServer server : servers) {
            server.ready().get();
            try (Client client = new Client(server.clientAddresses().get(0).getPort())) {
                assertThat(keys(client)).containsExactly("a");
                assertThat(members(client)).map(Member::getIsLearner).containsExactly(false, false);
            }
        }
    }

    @Test
    void etcdThatNeverWroteItsDatabaseIsImported() throws Exception {
        Client client = imported(EtcdDirectory.justFounded(folder).request(put("a")));

        assertThat(keys(client)).containsExactly("a");
        assertThat(members(client)).map(Member::getID).containsExactly(EtcdDirectory.SELF);
    }

    @Test
    void answerAboveTheAllowanceDoesNotRefuseTheWrite() throws Exception {
        int keys = 2_500;
        RequestOp.Builder[] ops = new RequestOp.Builder[120];
        Arrays.fill(ops, RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL)));
        ops[0] = putOp("read");
        InternalRaftRequest.Builder compared = txn(putOp("compared"));
        for (int i = 0; i < ops.length; i++) {
            compared.getTxnBuilder().addCompare(Compare.newBuilder().setKey(ALL).setRangeEnd(ALL)
                    .setResult(Compare.CompareResult.GREATER));
        }
        assertThat(Allowance.bytes((ops.length - 1L) * keys, 0))
                .isGreaterThan(Allowance.ENTRY_BYTES_MAX);

        Client client = imported(
                EtcdDirectory.in(folder).keys(keys, 0).request(txn(ops)).request(compared));

        assertThat(keys(client)).contains("read", "compared");
    }

    @Test
    void rangeOfAFutureRevisionStillRefusesItsTransaction() throws Exception {
        Client client = imported(EtcdDirectory.in(folder).request(txn(putOp("a"), RequestOp
                .newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(ALL).setRevision(9)))));

        assertThat(keys(client)).isEmpty();
    }

    @Tag("thorough")
    @Test
    void leaseWithOverAHundredThousandKeysEndsInOneRevision() throws Exception {
        Client client = imported(EtcdDirectory.in(folder).keys(100_001, 5).request(revoke(5)));

        RangeResponse all = client.kv().range(
                RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setCountOnly(true).build());
        assertThat(all.getCount()).isZero();
        assertThat(all.getHeader().getRevision()).isEqualTo(3);
        assertThat(leases(client)).isEmpty();
    }

    @Test
    void deletionThatTheHeapCannotHoldIsRefused() throws Exception {
        Path data = EtcdDirectory.in(folder).keys(100, 5).write();
        DeleteRangeRequest all = DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL)
                .build();
        try (SnapshotFile file = SnapshotFile.open(data.resolve("member/snap/db"));
                MvccStore store = MvccStore.open(new MemoryBackend())) {
            file.restore(store.importHistory(), RevisionBump.NONE);
            try (ReadView view = store.view()) {
                for (var request : List.of(revoke(5), request().setDeleteRange(all),
                        nested(2, RequestOp.newBuilder().setRequestDeleteRange(all)))) {
                    new Deletions(view, 62_000).check(request.build());
                    assertThatThrownBy(() -> new Deletions(view, 61_999).check(request.build()))
                            .hasMessageContaining(
                                    "needs 62000 bytes of memory, but this member's heap allows only 61999");
                }
            }
        }
    }

    /** With the default of {@code --max-txn-ops}, etcd accepts 128 levels. */
    @Test
    void transactionsNestAsDeeplyAsInEtcd() throws Exception {
        assertThat(keys(imported(EtcdDirectory.in(folder).request(nested(128, putOp("deep"))))))
                .containsExactly("deep");
    }

    @Test
    void entryThatCannotBeAppliedRefusesTheImport() throws Exception {
        assertRefused(directory -> directory.request(nested(200, putOp("deep"))),
                "more than 300 levels of nested messages");
        assertRefused(directory -> directory.request(request().setVersionRaise(
                VersionRaise.newBuilder().setVersion(99))), "a request of unknown type 20003");
        assertRefused(directory -> directory.data(bytes("\u00ff")), "a malformed request");
        assertRefused(directory -> directory.change(ConfChangeType.ADD_NODE, 2, "{"),
                "a malformed member");
        assertRefused(directory -> directory.change(ConfChangeType.REMOVE_NODE, 1, ""),
                "a removal of the last voter");
    }

    private void assertRefused(UnaryOperator<EtcdDirectory> entry, String why) throws IOException {
        Path data = entry.apply(EtcdDirectory.in(Files.createTempDirectory(folder, "etcd")))
                .write();
        assertThatThrownBy(() -> OneMember.start(data).close()).isInstanceOf(StartException.class)
                .hasMessageContaining("has an entry 11 that its database lacks")
                .hasMessageContaining(why);
        assertThat(data).isDirectoryNotContaining(file -> !file.endsWith("member"));
    }

    /** The fields up to 9900 are those of etcd's InternalRaftRequest. */
    @Test
    void everyRequestOfEtcdIsKnownAndOnlyWritesAreKept() throws Exception {
        List<String> dropped = new ArrayList<>();
        for (FieldDescriptor field : InternalRaftRequest.getDescriptor().getFields()) {
            if (field.getNumber() > 2 && field.getNumber() != 100 && field.getNumber() <= 9_900) {
                InternalRaftRequest.Builder request = request();
                request.setField(field, request.newBuilderForField(field).build());
                if (new EtcdRequests(1).convert(request.build().toByteString()).isEmpty()) {
                    dropped.add(field.getName());
                }
            }
        }
        assertThat(dropped).containsExactlyInAnyOrder("range", "lease_checkpoint", "authenticate",
                "auth_status", "auth_user_get", "auth_user_list", "auth_role_list", "auth_role_get",
                "cluster_version_set", "downgrade_info_set", "downgrade_version_test");
    }

    @Test
    void fieldsThatEtcdIgnoresAreDropped() throws Exception {
        InternalRaftRequest.Builder request = put("a");
        request.getHeaderBuilder().setTerm(99);
        request.getPutBuilder().setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(50, UnknownFieldSet.Field.newBuilder().addVarint(1).build()).build());

        assertThat(new EtcdRequests(1).convert(request.build().toByteString())).contains(
                put("a").setHeader(RequestHeader.newBuilder().setFromEtcd(true)).build());
    }

    private Client imported(EtcdDirectory directory) throws Exception {
        return start(OneMember.config(directory.write()).maxLearners(2).build());
    }

    private Client start(ServerConfig config) throws Exception {
        OneMember member = OneMember.start(config);
        opened.push(member);
        Client client = new Client(member.server().clientAddresses().get(0).getPort());
        opened.push(client);
        return client;
    }

    private static Client asRoot(Client client) {
        assertThat(client.login(Client.ROOT, Client.ROOT)).isTrue();
        return client;
    }

    private static List<String> keys(Client client) {
        return client.kv().range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
                .getKvsList().stream().map(one -> one.getKey().toStringUtf8()).toList();
    }

    private static List<Long> leases(Client client) {
        return client.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()
                .stream().map(LeaseStatus::getID).sorted().toList();
    }

    private static List<String> alarms(Client client) {
        return client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()
                .stream()
                .map(one -> one.getAlarmValue() + " of " + one.getMemberID()).sorted().toList();
    }

    private static List<Member> members(Client client) {
        return client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }

    private EtcdDirectory withRoot() {
        return EtcdDirectory.in(folder).request(addUser(Client.ROOT, Client.ROOT))
                .request(grantRole(Client.ROOT, Client.ROOT));
    }

    private static int port() throws IOException {
        return FreePorts.reserve(1).get(0);
    }

    private static String learner(long id, int port) {
        return EtcdDirectory.json(id, port, LEARNER);
    }

    /* etcd writes all fields of such a request, also the empty ones. The fifth is the first number. */
    private static ByteString version2(String method, String path, String value) {
        return EtcdDirectory.message(1L, method, path, value, 0L, "", 0L);
    }

    private static InternalRaftRequest.Builder request() {
        return InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setID(1));
    }

    private static InternalRaftRequest.Builder by(String user, long revision,
            InternalRaftRequest.Builder request) {
        request.getHeaderBuilder().setUsername(user).setAuthRevision(revision);
        return request;
    }

    private static InternalRaftRequest.Builder put(String key) {
        return request().setPut(putOp(key).getRequestPut());
    }

    private static RequestOp.Builder putOp(String key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes(key)));
    }

    private static InternalRaftRequest.Builder txn(RequestOp.Builder... ops) {
        return request().setTxn(TxnRequest.newBuilder()
                .addAllSuccess(Stream.of(ops).map(RequestOp.Builder::build).toList()));
    }

    private static InternalRaftRequest.Builder nested(int levels, RequestOp.Builder op) {
        return txn(levels == 1
                ? op
                : RequestOp.newBuilder().setRequestTxn(nested(levels - 1, op).getTxn()));
    }

    private static InternalRaftRequest.Builder grant(long id, long ttlSeconds) {
        return request().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds));
    }

    private static InternalRaftRequest.Builder revoke(long id) {
        return request().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id));
    }

    private static InternalRaftRequest.Builder alarm(int type, long member) {
        return request().setAlarm(AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE)
                .setAlarmValue(type).setMemberID(member));
    }

    private static InternalRaftRequest.Builder enableAuth() {
        return request().setAuthEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static InternalRaftRequest.Builder addUser(String name, String password) {
        return request().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(hash(password)));
    }

    private static InternalRaftRequest.Builder changeHash(String name, String hash) {
        return request().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName(name).setHashedPassword(hash));
    }

    private static String hash(String password) {
        return Base64.getEncoder()
                .encodeToString(BCrypt.withDefaults().hash(4, password.toCharArray()));
    }

    private static InternalRaftRequest.Builder addRole(String name) {
        return request().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name));
    }

    private static InternalRaftRequest.Builder grantRole(String user, String role) {
        return request().setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
    }

    private static InternalRaftRequest.Builder permit(String role, String key, String end,
            Permission.Type type) {
        return request().setAuthRoleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(Permission
                        .newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end))
                        .setPermType(type)));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
