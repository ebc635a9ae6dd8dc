// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.cli.client.TestClients;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.reader.Side;
import io.jangada.server.EtcdServer;
import io.jangada.server.Restoration;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.lifecycle.internal.restore.ForcedCluster;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of one member that a test stops, empties and restores: a process, or Jangada in this JVM. For one thread at a time. */
public final class OneMember implements AutoCloseable {
    public static final int REQUEST_BYTES_MAX = 32 << 10;

    static final String ETCD = System.getProperty("jangada.etcd", "etcd");

    private final MemberUrls urls;
    private final EtcdClient root;
    private final EtcdClient app;
    private final Path folder;
    private final LoggedProcess process;

    /** Empty for Jangada in this JVM. */
    private List<String> program;

    private @Nullable EtcdServer server;
    private final Path data;

    private OneMember(Path parent, List<String> program) throws IOException {
        this(parent, program, MemberUrls.free("only"));
        start();
    }

    private OneMember(Path parent, List<String> program, MemberUrls urls) throws IOException {
        this.program = program;
        this.urls = urls;
        root = TestClients.as("root", urls.endpoint());
        app = TestClients.as("app", urls.endpoint());
        folder = Files.createTempDirectory(parent, "member");
        process = new LoggedProcess(folder.resolve("log"));
        data = folder.resolve("data");
    }

    public static OneMember etcd(Path folder) throws IOException {
        assumeTrue(Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(one -> Files.isExecutable(Path.of(one).resolve(ETCD))),
                "needs etcd (Debian: etcd-server)");
        return new OneMember(folder, List.of(ETCD));
    }

    public static OneMember jangada(Path folder) throws IOException {
        return new OneMember(folder, List.of());
    }

    public static OneMember ofRelease(Path folder, Path launcher) throws IOException {
        return new OneMember(folder, List.of(launcher.toString(), "server"));
    }

    /** Starts a drill's copy on other ports. It has this member's content, name and advertised peer URL, and so its cluster ID. */
    public OneMember copy(long bump) throws IOException {
        MemberUrls free = MemberUrls.free(urls.name());
        OneMember copy = new OneMember(folder, program,
                new MemberUrls(urls.name(), free.clientUrl(), urls.peerUrl(), free.peerUrl()));
        copy.startFrom(backUp(), bump);
        return copy;
    }

    /** Restarts the member, and returns a copy of its data directory from between. */
    public Path copyDisk() throws IOException {
        stop();
        Path copy = Files.createTempDirectory(folder, "disk").resolve("data");
        copyTree(data, copy);
        start();
        return copy;
    }

    /** Restarts the member on {@code disk}. Unlike a restore, this keeps the Raft log. */
    public void startOn(Path disk) throws IOException {
        stop();
        if (Files.exists(data)) {
            dropData();
        }
        copyTree(disk, data);
        start();
    }

    /** Starts the other half of a split brain on other ports. It has the IDs of this member, and even names the same leader. */
    public OneMember twin(Path disk) throws IOException {
        MemberUrls free = MemberUrls.free(urls.name());
        OneMember twin = new OneMember(folder, program,
                new MemberUrls(urls.name(), free.clientUrl(), urls.peerUrl(), free.peerUrl()));
        twin.startOn(disk);
        return twin;
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Starts the member again with this build of Jangada. */
    public void upgrade() throws IOException {
        stop();
        program = List.of();
        start();
    }

    public void start(String... moreFlags) throws IOException {
        List<String> flags = flags();
        flags.addAll(List.of(moreFlags));
        if (program.isEmpty()) {
            server = assertDoesNotThrow(() -> EtcdServer.start(config(flags)));
            server.ready().join();
        } else {
            process.start(program, flags).awaitReady();
        }
        for (EtcdClient client : List.of(root, app)) {
            Polling.until(this::endpoint, Polling.PATIENCE, () -> {
                client.connectAgain();
                return client.logIn(endpoint()).isPresent();
            });
        }
    }

    private List<String> flags() {
        List<String> flags = urls.flags(data, List.of(urls));
        flags.addAll(List.of("--bcrypt-cost=4", "--heartbeat-interval=20", "--election-timeout=100",
                "--max-request-bytes=" + REQUEST_BYTES_MAX));
        return flags;
    }

    private static ServerConfig config(List<String> flags) {
        return assertDoesNotThrow(
                () -> ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of())));
    }

    /** Restarts Jangada in this JVM as {@code --force-new-cluster} does. */
    public void forceNewCluster() throws IOException {
        stop();
        assertDoesNotThrow(() -> ForcedCluster.begin(config(flags())));
        start();
    }

    public boolean isUp() {
        return server != null || process.isAlive();
    }

    /** Kills a process, or closes the member in this JVM. */
    public void stop() {
        process.close();
        Optional.ofNullable(server).ifPresent(EtcdServer::close);
        server = null;
    }

    public void empty() throws IOException {
        dropData();
        start();
    }

    private void dropData() throws IOException {
        stop();
        MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    public Path backUp() throws IOException {
        Path file = Files.createTempFile(folder, "backup", "");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (Iterator<SnapshotResponse> parts = MaintenanceGrpc.newBlockingStub(asRoot())
                    .snapshot(SnapshotRequest.getDefaultInstance()); parts.hasNext();) {
                parts.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    /** Skips {@code bump} revisions, unless this is an etcd without {@code etcdutl} beside it. */
    public void restore(Path backup, long bump) throws IOException {
        dropData();
        startFrom(backup, bump);
    }

    private void startFrom(Path backup, long bump) throws IOException {
        if (program.isEmpty()) {
            assertDoesNotThrow(() -> Restoration.restore(config(flags()), backup, false,
                    new RevisionBump(bump, bump > 0)));
        } else {
            boolean hasUtl = Files.exists(Path.of(ETCD + "utl"));
            List<String> flags = urls.restoreFlags(data, List.of(urls));
            flags.addAll(hasUtl && bump > 0
                    ? List.of("--bump-revision=" + bump, "--mark-compacted")
                    : List.of());
            process.start(List.of(ETCD + (hasUtl ? "utl" : "ctl"), "snapshot", "restore",
                    backup.toString()), flags).exits(0);
        }
        start();
    }

    public String endpoint() {
        return urls.endpoint();
    }

    public Channel asRoot() {
        return root.logIn(endpoint()).orElseThrow();
    }

    public Channel asApp() {
        return app.logIn(endpoint()).orElseThrow();
    }

    /** A new connection as root. */
    public Side side() {
        Side side = new Side("member", root, System::nanoTime);
        side.connect();
        return side;
    }

    /** Adds root and app, and enables them. The role app has two permissions that begin at the same key. */
    public void addUsers() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(asRoot());
        for (String name : List.of("root", "app")) {
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("secret")
                    .setOptions(UserAddOptions.getDefaultInstance()).build());
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
        }
        for (ByteString end : List.of(ByteString.EMPTY, Side.ZERO)) {
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("app")
                    .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE)
                            .setKey(Side.ZERO).setRangeEnd(end))
                    .build());
        }
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    /** The names of all roles, the role app, and the roles of the user app. */
    public List<Object> rights() {
        Side side = side();
        return List.of(side.roleNames(), side.role("app"),
                side.auth().userGet(AuthUserGetRequest.newBuilder().setName("app").build())
                        .getRolesList());
    }

    /** Puts a key as the user app, and returns the revision. */
    public long put(String key, String value) {
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)).build();
        return KVGrpc.newBlockingStub(asApp()).put(put).getHeader().getRevision();
    }

    /** All keys, with the revision. */
    public RangeResponse keys() {
        return KVGrpc.newBlockingStub(asRoot())
                .range(RangeRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO).build());
    }

    public void compact(long revision) {
        KVGrpc.newBlockingStub(asRoot()).compact(
                CompactionRequest.newBuilder().setPhysical(true).setRevision(revision).build());
    }

    public void disarm() {
        Side side = side();
        side.alarms().forEach(alarm -> side.alarm(AlarmAction.DEACTIVATE, alarm));
    }

    @Override
    public void close() {
        root.close();
        app.close();
        stop();
    }

    @Override
    public String toString() {
        return (program.contains(ETCD) ? "etcd " : "Jangada ") + endpoint();
    }
}
