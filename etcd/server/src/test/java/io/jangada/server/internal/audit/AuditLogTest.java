// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.Writes;
import io.jangada.api.lock.LockGrpc;
import io.jangada.api.lock.LockRequest;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ServerOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real member with an audit log. The JSON in this class has single quotes in place of double ones, and {@code <text>} for Base64. */
@Tag("slow")
class AuditLogTest {
    private static final Pattern BYTES = Pattern.compile("<([^>]*)>");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .build();
    @SuppressWarnings("NullAway.Init") // Set in start().
    private OneMember member;
    private String token = "";

    @AfterEach
    void stop() {
        http.shutdownNow();
        Optional.ofNullable(member).ifPresent(OneMember::close);
    }

    @Test
    void writesNameTheirKeysAndNoValue() throws Exception {
        start(false);
        post("lease/grant", "{'ID': 10, 'TTL': 600}");
        post("kv/put", "{'key': '<a>', 'value': '<secret>', 'lease': 10}");
        KVGrpc.newBlockingStub(member.channel()).put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("b")).setValue(ByteString.copyFromUtf8("secret"))
                .build());
        post("kv/range", "{'key': '<a>'}");
        post("kv/txn", "{'success': [{'request_range': {'key': '<a>'}}]}");
        post("kv/txn", """
                {'compare': [{'key': '<a>', 'target': 'VALUE', 'value': '<other secret>'}],
                 'success': [{'request_put': {'key': '<never>'}}],
                 'failure': [{'request_put': {'key': '<c>'}}, {'request_txn': {
                   'success': [{'request_delete_range': {'key': '<b>', 'prev_kv': true}}],
                   'failure': [{'request_put': {'key': '<never>'}}]}}]}""");
        post("kv/txn", """
                {'success': [{'request_put': {'key': '<d>', 'lease': 11}}],
                 'failure': [{'request_txn': {'success': [{'request_put': {'key': '<e>'}}]}}]}""");
        post("kv/deleterange", "{'key': '<b>', 'range_end': '<z>'}");
        post("lease/revoke", "{'ID': 10}");
        post("kv/compaction", "{'revision': 3}");
        post("maintenance/alarm", "{}");

        assertThat(lines()).containsExactly(
                "write LeaseGrant ok revision=1 lease=000000000000000a ttl=600",
                "write Put ok revision=2 ops=[put a lease=000000000000000a]",
                "write Put ok revision=3 ops=[put b]",
                "write Txn ok revision=4 succeeded=false ops=[compare a, put c, delete b deleted=1]",
                "write Txn refused error=etcdserver: requested lease not found ops=["
                        + "put d branch=success lease=000000000000000b, put e branch=failure.success]",
                "write DeleteRange ok revision=5 ops=[delete b range_end=z deleted=1]",
                "write LeaseRevoke ok revision=6 lease=000000000000000a",
                "admin Compact ok revision=6 compact_revision=3");
        assertThat(Files.readAllLines(file())).allMatch(line -> line.matches(
                "\\{\"time\":\"[-0-9T:.]{26}Z\",\"member\":\"m\",.*\"address\":\"127.0.0.1:\\d+\".*"));
    }

    @Test
    void locksAndElectionsNameTheKeysThatTheyChange() throws Exception {
        start(false);
        post("lease/grant", "{'ID': 10, 'TTL': 600}");
        post("lock/lock", "{'name': '<l>', 'lease': 10}");
        post("lock/unlock", "{'key': '<l/a>'}");
        post("election/campaign", "{'name': '<e>', 'lease': 10, 'value': '<secret>'}");
        post("election/proclaim", "{'leader': {'key': '<e/a>', 'rev': 1}, 'value': '<secret>'}");
        post("election/resign", "{}");
        post("election/resign", "{'leader': {'key': '<e/a>', 'rev': 4}}");

        assertThat(lines()).endsWith(
                "write Lock ok revision=2 name=l succeeded=true ops=[compare l/a, put l/a lease=000000000000000a]",
                "write Unlock ok revision=3 ops=[delete l/a deleted=1]",
                "write Campaign ok revision=4 name=e succeeded=true ops=[compare e/a, put e/a lease=000000000000000a]",
                "write Proclaim refused error=election: not leader revision=4 name=e/a succeeded=false ops=[compare e/a]",
                "write Resign refused error=\"leader\" field must be provided",
                "write Resign ok revision=5 name=e/a succeeded=true ops=[compare e/a, delete e/a deleted=1]");
    }

    @Test
    void memberNamesTheKeysThatItDeletesByItself() throws Exception {
        start(false);
        post("lease/grant", "{'ID': 10, 'TTL': 600}");
        post("lease/grant", "{'ID': 11, 'TTL': 60000}");
        post("lock/lock", "{'name': '<l>', 'lease': 10}");
        BlockingQueue<String> events = webSocket("watch",
                "{'create_request': {'key': '<l/b>', 'start_revision': 1}}");
        try (Context.CancellableContext waiter = Context.ROOT.withCancellation()) {
            var _ = waiter.call(() -> LockGrpc.newFutureStub(member.channel()).lock(LockRequest
                    .newBuilder().setName(ByteString.copyFromUtf8("l")).setLease(11).build()));
            await(events, "events");
        }
        await(events, "DELETE");
        events = webSocket("watch", "{'create_request': {'key': '<l/a>', 'start_revision': 1}}");
        member.server().advanceLeases(Duration.ofSeconds(700));
        await(events, "DELETE");

        assertThat(lines()).contains(
                "write Lock abandoned cancelled=true revision=3 name=l succeeded=true ops=[compare l/b, put l/b lease=000000000000000b]",
                "write LeaveQueue ok revision=4 succeeded=true ops=[compare l/b, delete l/b deleted=1]",
                "write ExpireLease ok revision=5 lease=000000000000000a");
    }

    @Test
    void loginsAndDenialsNameTheUserAndNoCredential() throws Exception {
        start(false);
        post("auth/user/add", "{'name': 'root', 'password': 'secret'}");
        post("auth/user/grant", "{'user': 'root', 'role': 'root'}");
        post("auth/user/add", "{'name': 'ann', 'password': 'secret'}");
        post("auth/role/add", "{'name': 'r'}");
        post("auth/role/grant", "{'name': 'r', 'perm': {'permType': 'READWRITE', 'key': '<a>'}}");
        post("auth/user/grant", "{'user': 'ann', 'role': 'r'}");
        post("auth/enable", "{}");
        post("auth/authenticate", "{'name': 'secret', 'password': 'ann'}");
        post("auth/authenticate", "{'name': 'ann', 'password': 'wrong secret'}");
        post("kv/put", "{'key': '<a>'}");
        token = "secret.1";
        post("kv/range", "{'key': '<a>'}");
        logIn("ann");
        String ofAnn = token;
        await(webSocket("kv/put", "{'key': '<a>'}"), "header");
        send("/console/v3/kv/deleterange", "{'key': '<b>'}");
        send("/console/api/clients/requests", "");
        await(webSocket("watch", "{'create_request': {'key': '<b>'}}"), "permission denied");
        BlockingQueue<String> watch = webSocket("watch", "{'create_request': {'key': '<a>'}}");
        await(watch, "created");
        logIn("root");
        post("auth/user/delete", "{'name': 'bob'}");
        post("auth/user/changepw", "{'name': 'root', 'password': 'secret'}");
        logIn("root");
        post("auth/role/revoke", "{'role': 'r', 'key': '<a>'}");
        await(watch, "permission denied");

        String denied = " denied error=etcdserver: permission denied";
        String failed = " denied error=etcdserver: authentication failed, invalid user ID or password";
        assertThat(lines()).containsExactlyInAnyOrder(
                "admin UserAdd ok revision=1 target_user=root",
                "admin UserGrantRole ok revision=1 target_user=root role=root",
                "admin UserAdd ok revision=1 target_user=ann", "admin RoleAdd ok revision=1 role=r",
                "admin RoleGrantPermission ok revision=1 role=r permission=readwrite a",
                "admin UserGrantRole ok revision=1 target_user=ann role=r",
                "admin AuthEnable ok revision=1", "login Authenticate" + failed,
                "login Authenticate ann" + failed,
                "write Put denied error=etcdserver: user name is empty ops=[put a]",
                "read Range denied error=etcdserver: invalid auth token ops=[get a]",
                "login Authenticate ann ok revision=1", "write Put ann ok revision=2 ops=[put a]",
                "write DeleteRange ann" + denied + " ops=[delete b]", "none Status ann" + denied,
                "read Watch ann" + denied + " ops=[watch b]",
                "login Authenticate root ok revision=2",
                "admin UserDelete root refused error=etcdserver: user name not found target_user=bob",
                "admin UserChangePassword root ok revision=2 target_user=root",
                "login Authenticate root ok revision=2",
                "admin RoleRevokePermission root ok revision=2 role=r a",
                "read Watch ann" + denied + " ops=[watch a]");
        assertThat(Files.readString(file())).doesNotContain(ofAnn, token, "$2a$");
    }

    @Test
    void readsHaveLinesOnRequestButProbesNever() throws Exception {
        start(true);
        post("kv/put", "{'key': '<a>', 'value': '<secret>'}");
        post("kv/range", "{'key': '<a>', 'range_end': '<b>'}");
        post("kv/txn", "{'success': [{'request_range': {'key': '<a>'}}]}");
        await(webSocket("watch", "{'create_request': {'key': '<a>'}}"), "created");
        post("maintenance/status", "{}");
        post("lease/keepalive", "{'ID': 1}");
        post("maintenance/snapshot", "{}");
        post("cluster/member/add", "{'peerURLs': ['ftp://ann:secret@127.0.0.1:3']}");

        assertThat(lines()).containsExactly("write Put ok revision=2 ops=[put a]",
                "read Range ok revision=2 ops=[get a range_end=b]",
                "read Txn ok revision=2 succeeded=true ops=[get a]", "read Watch ok ops=[watch a]",
                "admin Snapshot ok",
                "admin MemberAdd refused error=etcdserver: given member URLs are invalid peer_urls=127.0.0.1:3");
    }

    @Test
    void standbyNamesTheKeysThatItCopies() throws Exception {
        start(false);
        StandbyChange.Builder change = StandbyChange.newBuilder().setSource(7);
        Replay replay = Replay.newBuilder().setFirst(2)
                .addRevisions(Writes.newBuilder().addOps(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))
                                .setValue(ByteString.copyFromUtf8("secret")))))
                .build();
        for (StandbyChange step : List.of(change.setReplay(replay).build(),
                change.setClose(0).build(), change.setReplay(replay).build(), change.build())) {
            var _ = StandbyGrpc.newBlockingStub(member.channel()).change(step);
        }

        assertThat(lines()).containsExactly(
                "admin Change refused revision=1 action=replay ops=[put a] first_revision=2",
                "admin Change ok revision=1 action=close",
                "admin Change ok revision=2 action=replay ops=[put a] first_revision=2",
                "admin Change unknown revision=2 action=replay ops=[put a] first_revision=2");
    }

    @Test
    void longKeyIsWholeUnlessItsCallIsRejected() throws Exception {
        start(false);
        String key = "k".repeat(1 << 20);
        post("kv/put", "{'key': '<" + key + ">'}");
        post("kv/put", "{'key': '<" + key + ">', 'lease': 1}");

        List<String> lines = lines();
        assertThat(lines.getFirst().endsWith(" " + key + "]")).isTrue();
        assertThat(lines.getLast()).endsWith("truncated=true")
                .hasSizeLessThan(AuditLog.REJECTED_BYTES_MAX);
    }

    @Test
    void memberRefusesToStartIfItCannotWriteTheFile() throws Exception {
        Files.createDirectory(file());

        assertThatThrownBy(() -> start(false)).isInstanceOf(StartException.class)
                .hasMessageStartingWith("--audit-log: " + file() + " cannot be written");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    private void start(boolean includesReads) throws Exception {
        member = OneMember.start(
                OneMember.config(folder.resolve("data")).auth(AuthConfig.parse("simple", 300, 4))
                        .build(),
                ServerOptions.DEFAULT
                        .withAuditLog(AuditConfig.to(file().toString()).withReads(includesReads)));
    }

    private Path file() {
        return folder.resolve("audit.log");
    }

    private void logIn(String user) throws Exception {
        token = JsonParser
                .parseString(
                        post("auth/authenticate", "{'name': '" + user + "', 'password': 'secret'}"))
                .getAsJsonObject().get("token").getAsString();
    }

    @CanIgnoreReturnValue
    private String post(String method, String json) throws Exception {
        return send("/v3/" + method, json);
    }

    @CanIgnoreReturnValue
    private String send(String path, String json) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri("http", path));
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        if (!json.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(expanded(json)));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Sends one request, and returns the responses. */
    private BlockingQueue<String> webSocket(String method, String json) {
        BlockingQueue<String> responses = new LinkedBlockingQueue<>();
        WebSocket.Builder socket = http.newWebSocketBuilder();
        if (!token.isEmpty()) {
            socket.header("Authorization", token);
        }
        var _ = socket.buildAsync(uri("ws", "/v3/" + method), new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean isLast) {
                responses.add(text.toString());
                return WebSocket.Listener.super.onText(from, text, isLast);
            }
        }).join().sendText(expanded(json), true);
        return responses;
    }

    private static void await(BlockingQueue<String> responses, String text)
            throws InterruptedException {
        while (!responses.take().contains(text)) {
            // JUnit's time limit ends this.
        }
    }

    private URI uri(String scheme, String path) {
        return URI.create(scheme + "://127.0.0.1:"
                + member.server().clientAddresses().getFirst().getPort() + path);
    }

    private static String expanded(String json) {
        return BYTES.matcher(json.replace('\'', '"')).replaceAll(text -> Base64.getEncoder()
                .encodeToString(text.group(1).getBytes(StandardCharsets.UTF_8)));
    }

    /** Stops the member, and returns its lines in short. No line may have a secret. */
    private List<String> lines() throws IOException {
        member.close();
        assertThat(Files.readString(file()).contains("secret")).as("a secret is logged").isFalse();
        return Files.readAllLines(file()).stream().map(line -> brief(JsonParser.parseString(line)))
                .toList();
    }

    private static String brief(JsonElement json) {
        if (json.isJsonArray()) {
            return json.getAsJsonArray().asList().stream().map(AuditLogTest::brief).toList()
                    .toString();
        }
        if (json.isJsonPrimitive()) {
            return json.getAsString();
        }
        return json.getAsJsonObject().entrySet().stream().map(field -> switch (field.getKey()) {
            case "time", "member", "address" -> "";
            case "method" -> brief(field.getValue()).replaceFirst(".*/", "");
            case "class", "user", "result", "op", "key" -> brief(field.getValue());
            default -> field.getKey() + "=" + brief(field.getValue());
        }).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
    }
}
