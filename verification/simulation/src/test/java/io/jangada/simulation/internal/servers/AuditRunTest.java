// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.network.LoopbackHub;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.socket.NettyLoop;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three whole servers with audit logs, in virtual time. Users write while leaders are stopped, partitioned and killed, and they give up on
 * some calls. Each attempt has a key of its own, which names its user. In the end, the logs must agree with the clients and with the data.
 */
@Tag("thorough")
@Tag("seeds")
class AuditRunTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void logsHaveEachWriteOnceWithoutACrash(long seed) throws Exception {
        Run run = new Run(seed);
        run.play(false);

        run.checkLines();
        assertThat(run.lines.keySet()).containsAll(run.acknowledged.keySet())
                .containsAll(run.stored.keySet());
        assertThat(run.lines.values())
                .as("applied writes whose client has left")
                .anyMatch(line -> line.has("cancelled") && line.has("revision"));
        assertThat(run.lines.values().stream().map(line -> text(line, "result")))
                .contains("denied");
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5})
    void crashLosesLinesButFalsifiesNone(long seed) throws Exception {
        Run run = new Run(seed);
        run.play(true);

        run.checkLines();
    }

    private static String text(JsonObject line, String field) {
        return line.has(field) ? line.get(field).getAsString() : "";
    }

    private static final class Run implements Stage {
        private static final List<String> USERS = List.of("ann", "bob", "root");
        private static final int ROUNDS = 6;
        private static final Duration LATENCY = Duration.ofMillis(2);

        /* By key: the revision that the client got, the revision in the store, and the line. */
        final Map<String, Long> acknowledged = new TreeMap<>();
        final Map<String, Long> stored = new TreeMap<>();
        final Map<String, JsonObject> lines = new TreeMap<>();
        private final Testbed bed;
        private final LoopbackHub hub;
        private final NettyLoop clientLoop;
        private final List<ServerMachine> machines = new ArrayList<>();
        private int attemptCount;
        private int busyCount;
        private boolean isWriting = true;

        Run(long seed) throws Exception {
            bed = new Testbed(seed, "audit", new Trace(() -> 0));
            hub = new LoopbackHub(
                    (_, deliver, _) -> bed.wires.schedule(deliver, LATENCY.toNanos()));
            clientLoop = new NettyLoop(bed.wires, bed.time.clock());
            for (int number = 1; number <= 3; number++) {
                FlagValues flags = FlagValues.of(FlagArguments.parse(List.of("--name=m" + number,
                        "--data-dir=" + MemberFiles.DATA_DIR, "--bcrypt-cost=4",
                        "--audit-log=audit.log",
                        "--initial-advertise-peer-urls=http://127.0.0.1:" + number,
                        "--initial-cluster=m1=http://127.0.0.1:1,m2=http://127.0.0.1:2,m3=http://127.0.0.1:3")),
                        Map.of());
                machines.add(new ServerMachine(bed, hub, ServerFlags.config(flags),
                        ServerOptions.of(flags), new Sizes(256 << 20, 128 << 20, 2)));
            }
        }

        void play(boolean mayCrash) {
            machines.forEach(ServerMachine::start);
            awaitLeader();
            Client root = new Client(this, 1, "root");
            enableAuth(root);
            for (int id = 2; id < 8; id++) {
                Client client = new Client(this, id, USERS.get(id % USERS.size()));
                if (id % 2 == 0) {
                    client.becomeImpatient();
                }
                busyCount++;
                later(Duration.ZERO, () -> write(client));
            }
            for (int round = 0; round < ROUNDS; round++) {
                bed.time.runFor(chance().span(Duration.ofMillis(200), Duration.ofSeconds(1)));
                failOver(mayCrash);
                awaitLeader();
            }
            isWriting = false;
            bed.await("all writes end", () -> busyCount == 0, () -> busyCount + " are open");
            bed.time.runFor(Duration.ofSeconds(1));
            call(root, KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")).build())
                    .getKvsList()
                    .forEach(one -> stored.put(one.getKey().toStringUtf8(), one.getModRevision()));
            machines.forEach(ServerMachine::stop);
        }

        private void enableAuth(Client root) {
            for (String user : USERS) {
                call(root, AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
                call(root, AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(user).build());
                call(root, AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder().setName(user)
                                .setPerm(Permission.newBuilder()
                                        .setPermType(Permission.Type.READWRITE)
                                        .setKey(bytes(user + "/")).setRangeEnd(bytes(user + "0")))
                                .build());
                call(root, AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
            }
            call(root, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
            bed.time.runFor(Duration.ofSeconds(1));
        }

        @CanIgnoreReturnValue
        private <Q extends Message, R> R call(Client client, MethodDescriptor<Q, R> method,
                Q request) {
            CompletableFuture<R> response = new CompletableFuture<>();
            later(Duration.ZERO, () -> client.insist(method, request, response::complete));
            return bed.result(response);
        }

        /** A key such as {@code ann/7/bob} is in ann's range, and bob writes it. */
        private void write(Client client) {
            if (!isWriting) {
                busyCount--;
                return;
            }
            String owner = chance().once(10) ? chance().oneOf(USERS) : client.user();
            String key = owner + "/" + ++attemptCount + "/" + client.user();
            PutRequest put = PutRequest.newBuilder().setKey(bytes(key)).build();
            if (chance().once(2)) {
                client.callOnce(KVGrpc.getPutMethod(), put,
                        reply -> ended(client, key, reply, PutResponse::getHeader));
            } else {
                client.callOnce(KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                                .build(),
                        reply -> ended(client, key, reply, TxnResponse::getHeader));
            }
        }

        private <R> void ended(Client client, String key, Reply<R> reply,
                Function<R, ResponseHeader> header) {
            if (reply.isOk()) {
                acknowledged.put(key, header.apply(reply.value()).getRevision());
            }
            if (reply.is(EtcdError.USER_EMPTY) || reply.is(EtcdError.INVALID_AUTH_TOKEN)) {
                client.logIn(() -> write(client));
            } else {
                later(chance().span(Duration.ZERO, Duration.ofMillis(200)), () -> write(client));
            }
        }

        private void failOver(boolean mayCrash) {
            ServerMachine machine = chance().once(4)
                    ? chance().oneOf(machines)
                    : machines.stream().filter(one -> one.status().isLeader()).findAny()
                            .orElseThrow();
            boolean isPartitioned = chance().once(2);
            if (isPartitioned) {
                hub.isolate(machine.id);
                bed.time.runFor(chance().span(Duration.ofSeconds(1), Duration.ofSeconds(4)));
            }
            if (!isPartitioned || chance().once(2)) {
                if (mayCrash) {
                    machine.kill();
                } else {
                    machine.stop();
                }
                machine.start();
            }
            hub.heal();
        }

        private void awaitLeader() {
            bed.await("liveness", () -> machines.stream().allMatch(ServerMachine::isReady)
                    && machines.stream().filter(one -> one.status().isLeader()).count() == 1
                    && machines.stream().map(one -> one.status().term()).distinct().count() == 1,
                    () -> "no leader");
        }

        /** Checks what holds even after a crash. */
        void checkLines() {
            machines.stream().flatMap(machine -> machine.auditLog().lines())
                    .map(line -> JsonParser.parseString(line).getAsJsonObject())
                    .filter(line -> text(line, "class").equals("write") && line.has("ops"))
                    .forEach(this::check);
            assertThat(lines).hasSizeGreaterThan(100);
        }

        private void check(JsonObject line) {
            String key = text(line.getAsJsonArray("ops").get(0).getAsJsonObject(), "key");
            assertThat(lines.put(key, line)).as("an earlier line than %s", line).isNull();
            String result = text(line, "result");
            if (line.has("user") || stored.containsKey(key)) {
                assertThat(key).as("%s", line).endsWith("/" + text(line, "user"));
            }
            if (acknowledged.containsKey(key)) {
                assertThat(text(line, "revision")).as("%s", line)
                        .isEqualTo(acknowledged.get(key).toString());
            }
            if (!result.equals("unknown")) {
                assertThat(stored.get(key)).as("the stored revision for %s", line)
                        .isEqualTo(result.equals("ok") ? line.get("revision").getAsLong() : null);
            }
        }

        private static ByteString bytes(String text) {
            return ByteString.copyFromUtf8(text);
        }

        @Override
        public Chance chance() {
            return bed.chance;
        }

        @Override
        public long nanos() {
            return bed.nanos();
        }

        @Override
        public void later(Duration delay, Runnable task) {
            if (delay.isZero()) {
                bed.wires.execute(task);
            } else {
                bed.wires.schedule(task, delay.toNanos());
            }
        }

        @Override
        public Channel dial(long client) {
            return chance().oneOf(machines.stream().filter(ServerMachine::isUp).toList()).port()
                    .dial(clientLoop, client, LATENCY);
        }

        @Override
        public Trouble troubleSince(long nanos) {
            return Trouble.FAULT;
        }

        @Override
        public boolean explains(EtcdError error, long nanos) {
            return true;
        }

        @Override
        public void tell(String what) {
            bed.tell(what);
        }

        @Override
        public RuntimeException broken(String promise, String how) {
            return new IllegalStateException(promise + ": " + how);
        }
    }
}
