// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.Flood.OK;
import static io.jangada.cli.RawSocket.CLOSED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchProgressRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.cli.overload.Requests;
import io.jangada.harness.Polling;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each input of docs/reference/limits.md to one member of 256 MiB, at its limit and ten times beyond. The member must answer or
 * refuse it, and then still accept a write. Flags lower the limits whose defaults would exhaust the test's own process.
 */
@Tag("thorough")
@Tag("program")
class LimitsPageIT {
    private static final Path PAGE = Path.of("../../docs/reference/limits.md");
    /** These rows limit no input that a client can send to a single member within a test. Tests of their classes cover them. */
    private static final Set<String> OTHER_ROWS = Set.of("Requests waiting for a leader",
            "Simple auth tokens", "Watchers that lag behind a compaction");
    private static final int CONNECTIONS = 100;
    private static final int STREAMS = 1_000;
    private static final int RESETS = 2_000;
    private static final int RATE = 100;
    private static final int WAITING_RANGES = 16;
    private static final int QUOTA_MIB = 160;
    private static final int REQUEST_BYTES = 1_536 << 10;
    /** The limits that follow from a heap of 89 MiB, rounded down. */
    private static final int METADATA_BYTES = 5 << 20;
    private static final int ELEMENTS = 38_000;
    private static final int DELETED_KEYS = 25_000;

    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String RANGE = "etcdserverpb.KV/Range";
    private static final String TXN = "etcdserverpb.KV/Txn";
    private static final String WATCH = "etcdserverpb.Watch/Watch";
    private static final String MEMBER_ADD = "etcdserverpb.Cluster/MemberAdd";
    private static final String TOO_MANY = "etcdserver: too many requests";
    private static final String TOO_LARGE = "etcdserver: request is too large";
    private static final String TOO_MANY_OPS = "etcdserver: too many operations in txn request";
    private static final String BAD_URLS = "etcdserver: given member URLs are invalid";
    private static final String TIMEOUT = "etcdserver: request timed out";

    private final Cluster cluster;
    private final MemberProcess member;
    private long lease;

    LimitsPageIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        cluster = new Cluster(1, folder, Cluster.STEADY, "--max-client-connections=" + CONNECTIONS,
                "--max-concurrent-streams=" + STREAMS, "--max-stream-resets=" + RESETS,
                "--rate-limit-methods=LeaseLeases=" + RATE,
                "--max-waiting-ranges=" + WAITING_RANGES,
                "--quota-backend-bytes=" + (QUOTA_MIB << 20), "--client-stall-timeout=10s",
                "--grpc-keepalive-min-time=1m", "--bcrypt-cost=4");
        member = cluster.members().getFirst();
        member.environment("JANGADA_MEMORY", "256m");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /* Later rows use the keys of earlier ones. */
    @TestFactory
    Stream<DynamicTest> eachRowGetsAnAnswerOrARefusal() throws IOException {
        Map<String, Executable> rows = new LinkedHashMap<>();
        rows.put("Connections", this::connections);
        rows.put("Memory for connections, open calls and watchers", this::watchers);
        rows.put("Calls per connection", this::callsPerConnection);
        rows.put("Cancellations", this::cancellations);
        rows.put("Pings", this::pings);
        rows.put("Request rate", () -> flood(RATE, "etcdserverpb.Lease/LeaseLeases",
                _ -> Empty.getDefaultInstance()));
        rows.put("Unapplied entries", () -> flood(5_000, PUT, _ -> put("small", 1)));
        rows.put("Logins", this::logins);
        rows.put("Defragmentations",
                () -> flood(17, "etcdserverpb.Maintenance/Defragment",
                        _ -> Empty.getDefaultInstance()));
        rows.put("Membership changes", this::membershipChanges);
        rows.put("Peer URLs", this::peerUrls);
        rows.put("Request size", this::requestSize);
        rows.put("Elements of a request", this::elements);
        rows.put("gRPC metadata", this::metadata);
        rows.put("HTTP/1.1 headers", this::httpHeaders);
        rows.put("Operations per transaction", this::operations);
        rows.put("Progress requests", this::progressRequests);
        rows.put("Stalled clients", this::stalledClient);
        rows.put("Memory of a write", this::largeDeletion);
        rows.put("Response size", () -> assertThat(call(RANGE, keys().build())).isEqualTo(OK));
        rows.put("Sorted and filtered ranges", this::sortedRanges);
        rows.put("Queued reads", () -> flood(WAITING_RANGES, RANGE,
                _ -> keys().setMinModRevision(Long.MAX_VALUE).setRangeEnd(Calls.bytes("key/11"))
                        .build()));
        rows.put("Backups", this::backups);
        rows.put("Keys of a lease", this::revocation);
        rows.put("Database size", this::fullDatabase);
        rows.put("Unread responses", this::unreadResponses);
        rows.put("Previous values in events", this::previousValues);
        rows.put("Learners", () -> flood(1, MEMBER_ADD,
                i -> MemberAddRequest.newBuilder().setIsLearner(true)
                        .addPeerURLs("unix://learner:" + (i + 1)).build(),
                "etcdserver: too many learner members in cluster",
                "etcdserver: Peer URLs already exists"));

        assertThat(Pattern.compile("(?m)^- \\*\\*(.+?)\\.\\*\\*|^### (Memory of a write)")
                .matcher(Files.readString(PAGE).split("## Embedded groups", -1)[0]).results()
                .map(row -> row.group(1) == null ? row.group(2) : row.group(1))
                .filter(row -> !OTHER_ROWS.contains(row)))
                .containsExactlyInAnyOrderElementsOf(rows.keySet());
        cluster.start().awaitReady();
        return rows.entrySet().stream().map(row -> DynamicTest.dynamicTest(row.getKey(), () -> {
            row.getValue().execute();
            Calls.answered(member, kv -> kv.put(Calls.put("alive", ByteString.EMPTY).build()));
            assertThat(member.logged()).doesNotContain("OutOfMemoryError");
        }));
    }

    private void connections() throws IOException {
        List<RawSocket> sockets = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        try {
            for (int i = 0; i < 10 * CONNECTIONS; i++) {
                sockets.add(new RawSocket(member));
                answers.add(sockets.getLast().http("GET /version HTTP/1.1\r\nHost: m\r\n\r\n"));
            }
        } finally {
            for (RawSocket socket : sockets) {
                socket.close();
            }
        }
        assertThat(answers).containsOnly("200", CLOSED);
    }

    private void watchers() {
        ByteString watch = watch(WatchCreateRequest.newBuilder().setKey(Calls.zeros(20_000)))
                .toByteString();
        try (var flood = new Flood(member, STREAMS)) {
            flood.open(WATCH, Collections.nCopies(900, watch)).request(Integer.MAX_VALUE);
            flood.awaitResponses(900);
            for (int i = 1; i < 10; i++) {
                flood.open(WATCH, Collections.nCopies(900, watch)).request(Integer.MAX_VALUE);
            }
            assertThat(flood.awaitEnds(9).keySet()).allMatch(
                    end -> end.equals(TOO_MANY) || end.equals(TIMEOUT) || end.contains("INTERNAL"));
        }
    }

    private void callsPerConnection() throws Exception {
        try (var socket = new RawSocket(member).beginHttp2()) {
            for (int i = 0; i < 10 * STREAMS; i++) {
                socket.openWatch(0);
            }
            assertThat(socket.await(Http2FrameTypes.RST_STREAM, 100)).isTrue();
        }
    }

    private void cancellations() throws Exception {
        for (int count : List.of(RESETS, 10 * RESETS)) {
            try (var socket = new RawSocket(member).beginHttp2()) {
                for (int i = 0; i < count; i++) {
                    socket.openWatch(0);
                    socket.cancel();
                }
                assertThat(socket.ping(1)).as("open after %d", count).isEqualTo(count == RESETS);
            }
        }
    }

    private void pings() throws IOException {
        for (int count : List.of(2, 20)) {
            try (var socket = new RawSocket(member).beginHttp2()) {
                assertThat(socket.ping(count)).as("open after %d", count).isEqualTo(count == 2);
            }
        }
    }

    private void logins() {
        var auth = AuthGrpc.newBlockingStub(member.channel()).withDeadlineAfter(Polling.PATIENCE);
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        AuthenticateRequest.Builder login = AuthenticateRequest.newBuilder().setName("root");
        var token = new Metadata();
        token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(login.setPassword("p").build()).getToken());
        try {
            flood(256, "etcdserverpb.Auth/Authenticate", _ -> login.setPassword("wrong").build(),
                    "etcdserver: authentication failed, invalid user ID or password");
        } finally {
            auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                    .authDisable(AuthDisableRequest.getDefaultInstance());
        }
    }

    private void membershipChanges() {
        MemberUpdateRequest same = MemberUpdateRequest.newBuilder().setID(member.id())
                .addPeerURLs(member.peerUrl()).build();
        flood(1, "etcdserverpb.Cluster/MemberUpdate", _ -> same);
    }

    private void peerUrls() {
        IntFunction<Message> urls = count -> MemberUpdateRequest.newBuilder().setID(1)
                .addAllPeerURLs(IntStream.range(0, count)
                        .mapToObj(i -> "unix://a:" + (10_000 + i)).toList())
                .build();
        String update = "etcdserverpb.Cluster/MemberUpdate";
        assertThat(call(update, urls.apply(1_000))).isEqualTo("etcdserver: member not found");
        assertThat(call(update, urls.apply(10_000))).isEqualTo(BAD_URLS);
        assertThat(call(MEMBER_ADD, MemberAddRequest.newBuilder()
                .addPeerURLs("a,".repeat(750_000)).build())).isEqualTo(BAD_URLS);
    }

    private void requestSize() throws IOException {
        assertThat(call(PUT, put("large", REQUEST_BYTES - 100))).isEqualTo(OK);
        assertThat(call(PUT, put("large", REQUEST_BYTES))).isEqualTo(TOO_LARGE);
        assertThat(call(PUT, put("large", 10 * REQUEST_BYTES))).contains("larger than max");
        IntFunction<String> json = bytes -> "{\"key\":\"YQ==\",\"value\":\""
                + "AAAA".repeat(bytes / 3) + "\"}";
        assertThat(post("kv/put", json.apply(REQUEST_BYTES - 100))).isEqualTo("200");
        assertThat(post("kv/put", json.apply(10 * REQUEST_BYTES))).isIn("413", CLOSED);
    }

    private void elements() throws IOException {
        IntFunction<ByteString> filters = count -> watch(WatchCreateRequest.newBuilder()
                .setKey(Calls.bytes("k")).addAllFiltersValue(Collections.nCopies(count, 1)))
                .toByteString();
        try (var flood = new Flood(member, STREAMS)) {
            flood.open(WATCH, List.of(filters.apply(ELEMENTS), filters.apply(ELEMENTS))).request(9);
            flood.awaitResponses(2);
            flood.open(WATCH, List.of(filters.apply(10 * ELEMENTS))).request(9);
            assertThat(flood.awaitEnds(1)).containsOnlyKeys(TOO_LARGE);
        }
        for (int count : List.of(ELEMENTS, 10 * ELEMENTS, 780_000)) {
            assertThat(call(TXN, repeated("0a00", count))).isEqualTo(TOO_MANY_OPS);
            assertThat(call(MEMBER_ADD, repeated("0a00", count))).isEqualTo(BAD_URLS);
            assertThat(post("kv/txn", "{\"compare\":[" + "{},".repeat(count / 2) + "{}]}"))
                    .isEqualTo("400");
        }
        assertThat(call("jangada.Standby/Change", field(7, repeated("1200", 700_000))))
                .isEqualTo(TOO_LARGE);
        ByteString unknown = ByteString.copyFrom(IntStream.range(100, 200_000)
                .mapToObj(number -> field(number, ByteString.EMPTY)).toList());
        for (String method : List.of(PUT, RANGE, "etcdserverpb.KV/DeleteRange")) {
            assertThat(call(method, field(1, Calls.bytes("x")).concat(unknown))).isEqualTo(OK);
        }
        assertThat(call("etcdserverpb.Lease/LeaseGrant", unknown)).isEqualTo(OK);
        for (String number : List.of("1e999999999", "\"1e999999999\"", "9".repeat(1_000_000))) {
            assertThat(post("cluster/member/remove", "{\"ID\":" + number + "}")).isEqualTo("400");
            assertThat(post("lease/grant", "{\"ID\":" + number + "}")).isEqualTo("400");
        }
        assertThat(post("kv/txn", "{\"a\":" + "[".repeat(50_000))).isEqualTo("400");
    }

    private void metadata() throws Exception {
        for (int bytes : List.of(METADATA_BYTES, 10 * METADATA_BYTES)) {
            try (var socket = new RawSocket(member).beginHttp2()) {
                socket.openWatch(bytes);
                assertThat(socket.ping(1)).as("open after %d", bytes)
                        .isEqualTo(bytes == METADATA_BYTES);
            }
        }
    }

    private void httpHeaders() throws IOException {
        IntFunction<String> get = bytes -> "GET /version HTTP/1.1\r\nHost: m\r\nLong: "
                + "a".repeat(bytes) + "\r\n\r\n";
        assertThat(http(get.apply((1 << 20) - 100))).isEqualTo("200");
        assertThat(http(get.apply(10 << 20))).isIn("431", CLOSED);
    }

    private void operations() {
        ByteString compare = field(1, field(3, Calls.bytes("k")));
        IntFunction<ByteString> compares = count -> ByteString
                .copyFrom(Collections.nCopies(count, compare));
        assertThat(call(TXN, compares.apply(128))).isEqualTo(OK);
        assertThat(call(TXN, compares.apply(1_280))).isEqualTo(TOO_MANY_OPS);
        ByteString nested = field(2, field(4, compares.apply(64)))
                .concat(field(3, field(4, compares.apply(62))));
        TxnRequest widest = parseTxn(ByteString.copyFrom(Collections.nCopies(64, nested)));
        assertThat(call(TXN, widest)).isEqualTo(OK);
        flood(20, TXN, _ -> widest);
        assertThat(call(TXN, ByteString.copyFrom(Collections.nCopies(640, nested))))
                .isEqualTo(TOO_MANY_OPS);
    }

    private static TxnRequest parseTxn(ByteString bytes) {
        try {
            return TxnRequest.parseFrom(bytes);
        } catch (IOException malformed) {
            throw new AssertionError(malformed);
        }
    }

    private void progressRequests() {
        List<ByteString> requests = new ArrayList<>(Collections.nCopies(10_240, WatchRequest
                .newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build()
                .toByteString()));
        requests.addFirst(Requests.watch("k", 0).toByteString());
        try (var flood = new Flood(member, STREAMS)) {
            flood.open(WATCH, requests).request(Integer.MAX_VALUE);
            flood.awaitResponses(1_024);
        }
    }

    private void stalledClient() throws IOException {
        assertThat(http("POST /v3/kv/put HTTP/1.1\r\nHost: m\r\nContent-Length: 9\r\n\r\n{"))
                .isEqualTo(CLOSED);
    }

    private void largeDeletion() {
        lease = Requests.grant(member.channel(), 3_600);
        Requests.putAll(member.channel(), 11 * DELETED_KEYS,
                i -> Calls.put("key/" + (100_000 + i), ByteString.EMPTY).setLease(lease));
        String delete = "etcdserverpb.KV/DeleteRange";
        DeleteRangeRequest.Builder all = DeleteRangeRequest.newBuilder()
                .setKey(Calls.bytes("key/" + (100_000 + 10 * DELETED_KEYS)))
                .setRangeEnd(keys().getRangeEnd());
        assertThat(call(delete, all.build())).isEqualTo(OK);
        assertThat(call(delete, all.setKey(keys().getKey()).build())).isEqualTo(TOO_LARGE);
    }

    private void sortedRanges() {
        RangeRequest.Builder sorted = keys().setSortTarget(RangeRequest.SortTarget.MOD)
                .setSortOrder(RangeRequest.SortOrder.DESCEND);
        assertThat(call(RANGE, sorted.build())).isEqualTo(TOO_MANY);
        assertThat(call(RANGE, sorted.setLimit(5_000).build())).isEqualTo(OK);
    }

    private void backups() {
        try (var flood = new Flood(member, STREAMS)) {
            for (int i = 0; i < 10_020; i++) {
                var call = flood.open("etcdserverpb.Maintenance/Snapshot",
                        List.of(ByteString.EMPTY));
                call.halfClose();
                call.request(1);
            }
            assertThat(flood.awaitEnds(9_000)).containsKey(TOO_MANY);
        }
    }

    private void revocation() {
        assertThat(call("etcdserverpb.Lease/LeaseRevoke",
                LeaseRevokeRequest.newBuilder().setID(lease).build())).isIn(OK, TIMEOUT);
        Polling.until(() -> "the deletion of the lease's keys", Polling.PATIENCE, () -> Calls
                .answered(member, kv -> kv.range(keys().setLimit(1).build())).getCount() == 0);
    }

    private void fullDatabase() {
        List<String> ends = IntStream.range(0, QUOTA_MIB)
                .mapToObj(i -> call(PUT, put("value/" + i, REQUEST_BYTES - 100))).toList();
        assertThat(ends).containsOnly(OK, "etcdserver: mvcc: database space exceeded");
        Calls.answered(member, kv -> Calls.maintenance(kv)
                .alarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setMemberID(member.id()).setAlarm(AlarmType.NOSPACE).build()));
    }

    private void unreadResponses() {
        try (var flood = new Flood(member, 15)) {
            for (int i = 0; i < 150; i++) {
                flood.open(RANGE, List.of(RangeRequest.newBuilder().setKey(Calls.bytes("large"))
                        .build().toByteString())).halfClose();
            }
            assertThat(call(RANGE, keys().build())).isEqualTo(OK);
            assertThat(flood.awaitEnds(1)).doesNotContainKey(OK);
        }
    }

    private void previousValues() {
        RangeRequest.Builder values = Requests.prefix("value/");
        long revision = Calls.answered(member, kv -> kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(values.getKey()).setRangeEnd(values.getRangeEnd()).build())).getHeader()
                .getRevision();
        try (var flood = new Flood(member, STREAMS)) {
            flood.open(WATCH, List.of(watch(Requests.watch("value/", revision).getCreateRequest()
                    .toBuilder().setPrevKv(true)).toByteString())).request(Integer.MAX_VALUE);
            flood.awaitResponses(2);
        }
    }

    /** Sends {@code limit} calls at once, and then ten times as many. The member may shed any of them. */
    private void flood(int limit, String method, IntFunction<Message> requests, String... errors) {
        for (int count : List.of(limit, 10 * limit)) {
            try (var flood = new Flood(member, STREAMS)) {
                IntStream.range(0, count)
                        .forEach(i -> flood.call(method, requests.apply(i).toByteString()));
                Map<String, Integer> ends = flood.awaitEnds();
                assertThat(ends.keySet()).isSubsetOf(
                        Stream.concat(Stream.of(OK, TOO_MANY, TIMEOUT), Stream.of(errors))
                                .toList());
            }
        }
    }

    private String call(String method, Message request) {
        return call(method, request.toByteString());
    }

    private String call(String method, ByteString request) {
        try (var flood = new Flood(member, 1)) {
            flood.call(method, request);
            return flood.awaitEnds().keySet().iterator().next();
        }
    }

    private String post(String path, String json) throws IOException {
        return http("POST /v3/" + path + " HTTP/1.1\r\nHost: m\r\nContent-Length: " + json.length()
                + "\r\n\r\n" + json);
    }

    private String http(String request) throws IOException {
        try (var socket = new RawSocket(member)) {
            return socket.http(request);
        }
    }

    private static Message put(String key, int valueBytes) {
        return Calls.put(key, Calls.zeros(valueBytes)).build();
    }

    private static RangeRequest.Builder keys() {
        return Requests.prefix("key/");
    }

    private static WatchRequest watch(WatchCreateRequest.Builder create) {
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    private static ByteString repeated(String hex, int count) {
        return ByteString.fromHex(hex.repeat(count));
    }

    private static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build()
                .toByteString(number);
    }
}
