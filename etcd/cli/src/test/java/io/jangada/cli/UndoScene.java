// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.undo.Undo;
import io.jangada.harness.Polling;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys under {@code /a/} of a cluster, for tests of {@code undo}. */
final class UndoScene implements AutoCloseable {
    private static final Range RANGE = new Range(ByteString.copyFromUtf8("/a/"),
            ByteString.copyFromUtf8("/a0"));

    final EtcdClient client;
    /** The output of {@link #undoWhile}. */
    final List<String> lines = new ArrayList<>();

    UndoScene(String... endpoints) {
        client = new EtcdClient(List.of(endpoints), Polling.PATIENCE.toMillis());
    }

    long put(String key, String value) {
        return put(key, value, 0);
    }

    long put(String key, String value, long lease) {
        return client.kv()
                .put(PutRequest.newBuilder().setKey(ByteText.encode(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .setLease(lease).build())
                .getHeader().getRevision();
    }

    void fill(int count, String value) {
        IntStream.range(0, count).forEach(i -> put("/a/" + i, value));
    }

    /** Returns the revision before the deletion. */
    long deleteAll() {
        return client.kv()
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(RANGE.key())
                        .setRangeEnd(RANGE.end()).build())
                .getHeader().getRevision() - 1;
    }

    void delete(String key) {
        client.kv()
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteText.encode(key)).build());
    }

    void putAndDelete(String key) {
        put(key, "brief");
        delete(key);
    }

    long grant() {
        return client.lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();
    }

    void revoke(long lease) {
        client.lease().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    void compact() {
        client.kv().compact(
                CompactionRequest.newBuilder().setRevision(revision()).setPhysical(true).build());
    }

    long revision() {
        return read().getHeader().getRevision();
    }

    /** Each key as KEY=VALUE, with its lease after an at sign. */
    List<String> keys() {
        return read().getKvsList().stream()
                .map(key -> ByteText.decode(key.getKey()) + "=" + key.getValue().toStringUtf8()
                        + (key.getLease() == 0 ? "" : "@" + key.getLease()))
                .toList();
    }

    private RangeResponse read() {
        return client.kv().range(
                RangeRequest.newBuilder().setKey(RANGE.key()).setRangeEnd(RANGE.end()).build());
    }

    /** Runs the command for the prefix, checks its exit code, and returns its output. */
    String undo(int exitCode, String... flags) {
        Program.Result result = Program.here(Stream
                .concat(Stream.of("undo", "/a/", "--prefix", "--command-timeout=60s",
                        "--dial-timeout=60s",
                        "--endpoints=" + String.join(",", client.endpoints())), Stream.of(flags))
                .toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    /** Runs an undo that overwrites and includes leased keys, with {@code atPrompt} between its plan and its writes. */
    void undoWhile(long revision, Path tempDir, BooleanSupplier atPrompt) throws IOException {
        undoWhile(revision, Undo.Changed.OVERWRITE, tempDir, atPrompt);
    }

    void undoWhile(long revision, Undo.Changed changed, Path tempDir, BooleanSupplier atPrompt)
            throws IOException {
        Undo undo = new Undo(client, RANGE, tempDir, new Progress(lines::add), lines::add);
        undo.includeLeased();
        undo.run(new Moment.AtRevision(revision), changed, atPrompt);
    }

    @Override
    public void close() {
        client.close();
    }
}
