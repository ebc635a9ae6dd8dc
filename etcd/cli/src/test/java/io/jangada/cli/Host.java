// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.network.Network;
import io.jangada.server.EtcdServer;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagSyntaxException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.restore.ForcedCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A member of a {@link Scene}, with its flags and its directory. It runs in this JVM. Used by the test's thread. */
final class Host implements AutoCloseable {
    /** The value of the key "key" in a {@linkplain Scene#cluster cluster}. */
    static final String VALUE = "a value that gets damaged";

    private final Scene scene;
    /** By their names. */
    private final Map<String, String> flags = new TreeMap<>();
    private @Nullable EtcdServer server;

    Host(Scene scene, String name, Path dataDir) throws IOException {
        this.scene = scene;
        set(ServerHere.flags(dataDir, "--name=" + name, "--heartbeat-interval=20",
                "--election-timeout=400").toArray(String[]::new));
    }

    /** Sets flags of the form {@code --name=value} for further starts. */
    Host set(String... more) {
        Stream.of(more).map(flag -> flag.split("=", 2))
                .forEach(flag -> flags.put(flag[0], flag[1]));
        return this;
    }

    /** Sets the initial cluster. */
    Host knows(List<Host> members) {
        return set("--initial-cluster=" + members.stream()
                .map(host -> host.flag("--name") + "=" + host.peerUrl())
                .collect(Collectors.joining(",")));
    }

    String flag(String name) {
        return Objects.requireNonNull(flags.get(name));
    }

    List<String> flags() {
        return flags.entrySet().stream().map(flag -> flag.getKey() + "=" + flag.getValue())
                .toList();
    }

    String endpoint() {
        return flag("--listen-client-urls");
    }

    String peerUrl() {
        return flag("--initial-advertise-peer-urls");
    }

    /** A path in the data directory. */
    Path path(String name) {
        return Path.of(flag("--data-dir")).resolve(name);
    }

    /** Each file of the data directory, with its size and the time of its last change. */
    Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        if (server == null && Files.exists(path(""))) {
            try (Stream<Path> all = Files.walk(path(""))) {
                for (Path file : all.toList()) {
                    files.put(file, Files.isDirectory(file)
                            ? ""
                            : Files.size(file) + " " + Files.getLastModifiedTime(file));
                }
            }
        }
        return files;
    }

    /** Starts the member as {@code jangada server} does, and does not wait until it serves. */
    EtcdServer start() throws ConfigException, FlagSyntaxException, StartException {
        FlagValues values = values();
        ServerConfig config = ServerFlags.config(values);
        if (values.bool("force-new-cluster")) {
            ForcedCluster.begin(config);
        }
        server = EtcdServer.start(config, ServerOptions.of(values));
        return server;
    }

    private FlagValues values() throws ConfigException, FlagSyntaxException {
        return FlagValues.of(FlagArguments.parse(flags()), Map.of());
    }

    /** The line with which a start ends. */
    String refusal() {
        return String.valueOf(assertThrows(StartException.class, this::start).getMessage());
    }

    /** Starts {@code hosts}, and waits until they serve and vote. */
    static void serve(List<Host> hosts) throws Exception {
        List<EtcdServer> started = new ArrayList<>();
        for (Host host : hosts) {
            started.add(host.start());
        }
        for (EtcdServer one : started) {
            one.ready().get(90, TimeUnit.SECONDS);
        }
    }

    /** Follows the doctor's advice for this running member, which waits for a missing founder: stops it, and sets the flag. */
    void waiveMissingFounders() {
        Pattern advice = Pattern.compile("--bootstrap-with-majority=\\w+");
        Scene.await("the advice", () -> advice.matcher(attempt("doctor").output()).results()
                .findFirst().map(flag -> set(flag.group())).isPresent());
        close();
    }

    Host serve() throws Exception {
        serve(List.of(this));
        return this;
    }

    /** Starts the member, and waits until it has stopped by itself. That may happen before its start is complete. */
    void runToItsEnd(UnaryOperator<Network> wires) throws ConfigException, FlagSyntaxException {
        try {
            server = EtcdServer.start(ServerFlags.config(values()), wires);
            Scene.await("the end of the member", this::hasEnded);
            close();
        } catch (StartException early) {
            scene.shows(String.valueOf(early.getMessage()));
        }
    }

    void runToItsEnd() throws ConfigException, FlagSyntaxException {
        runToItsEnd(UnaryOperator.identity());
    }

    boolean hasEnded() {
        return Objects.requireNonNull(server).stopped().isDone();
    }

    /** Runs a client's command once. */
    Program.Result attempt(String... command) {
        return Scene.run(Stream.concat(Stream.of("--endpoints=" + endpoint()), Stream.of(command))
                .toArray(String[]::new));
    }

    /** Repeats a client's command until it succeeds, and returns its output. */
    String run(String... command) {
        List<Program.Result> results = new ArrayList<>();
        Scene.await(String.join(" ", command),
                () -> results.add(attempt(command)) && results.getLast().exitCode() == 0);
        return results.getLast().output();
    }

    void put(String key, String value) {
        run("put", key, value);
    }

    /** The ID of this running member, in hexadecimal. */
    String id() {
        return run("endpoint", "status").split(", ", -1)[1];
    }

    boolean leads() {
        return run("endpoint", "status", "-w", "json")
                .contains("\"leader\":" + Long.toUnsignedString(Long.parseUnsignedLong(id(), 16)));
    }

    /** Adds {@code other} to the cluster of this member, and lets it join. */
    void add(Host other) throws Exception {
        announce(other, "--learner=false");
        other.knows(List.of(this, other)).set("--initial-cluster-state=existing").serve();
    }

    /** Runs {@code member add} until {@code other} is listed: a call without an answer may have added it. */
    void announce(Host other, String flag) {
        Scene.await("the new member", () -> {
            attempt("member", "add", other.flag("--name"), "--peer-urls=" + other.peerUrl(), flag);
            return run("member", "list").contains(other.peerUrl());
        });
    }

    /** Stops the member, and deletes its data. */
    Host wipe() throws IOException {
        close();
        Folders.delete(path(""));
        return this;
    }

    /** Saves a snapshot of this running member. */
    Path save() throws IOException {
        Path file = Files.createTempDirectory(scene.folder(), "backup").resolve("snapshot");
        run("snapshot", "save", file.toString());
        return file;
    }

    /** Stops the member, and replaces its data. */
    Host restore(Path snapshot) throws IOException {
        wipe();
        Program.Result result = Scene.run("snapshot", "restore", snapshot.toString(),
                "--name=" + flag("--name"), "--data-dir=" + path(""),
                "--initial-cluster=" + flag("--initial-cluster"),
                "--initial-advertise-peer-urls=" + peerUrl());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return this;
    }

    /** Stops the member, and flips a bit of {@code text} in the files of {@code directory} whose names have this {@code ending}. */
    Host damage(String directory, String ending, String text) throws IOException {
        close();
        assertThat(flip(path(directory), ending, text)).as("files that have %s", text).isPositive();
        return this;
    }

    /** Flips the bit in place, also while a member has the files open. Returns their number. */
    static int flip(Path directory, String ending, String text) throws IOException {
        int count = 0;
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(one -> one.toString().endsWith(ending)).toList()) {
                int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    try (var access = new RandomAccessFile(file.toFile(), "rw")) {
                        access.seek(at);
                        access.write(text.charAt(0) ^ 1);
                    }
                    count++;
                }
            }
        }
        return count;
    }

    /** Stops the member, and changes the value of "key" in its state, with a valid checksum. */
    Host falsify() {
        close();
        try (Backend rows = RocksBackend.open(path("member/db"), RocksLimits.DEFAULT)) {
            Batch wrong = new Batch();
            try (BackendSnapshot all = rows.snapshot();
                    Cursor row = all.cursor(Table.HISTORY, ByteString.EMPTY, ByteString.EMPTY)) {
                for (; row.isValid(); row.next()) {
                    wrong.put(Table.HISTORY, row.key(), ByteString.copyFrom(
                            row.value().toString(StandardCharsets.ISO_8859_1).replace(VALUE,
                                    VALUE.toUpperCase(Locale.ROOT)),
                            StandardCharsets.ISO_8859_1));
                }
            }
            rows.write(wrong);
            rows.persist();
        }
        return this;
    }

    /** Stops the member, if it runs. */
    @Override
    public void close() {
        if (server != null) {
            server.close();
            server = null;
        }
    }
}
