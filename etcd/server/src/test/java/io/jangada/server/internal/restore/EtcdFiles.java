// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.server.OneMember;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files of an etcd 3.7.1 whose log has eight entries more than its database, in the places where an operator may have them. */
enum EtcdFiles {
    /** Without {@code --wal-dir}. */
    TOGETHER("data/member/wal"),
    /** With the log on another disk. */
    APART("log/wal"),
    /** With another name for the log's directory. */
    RENAMED("data/member/logs/raft");

    private final String walDir;

    EtcdFiles(String walDir) {
        this.walDir = walDir;
    }

    ServerConfig config(Path folder) throws ConfigException {
        return OneMember.config(folder.resolve("data")).walDir(folder.resolve(walDir)).build();
    }

    /** Writes etcd's files into {@code folder}. */
    void extract(Path folder) throws IOException {
        for (Map.Entry<String, byte[]> one : files().entrySet()) {
            Path file = folder.resolve(one.getKey());
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.write(file, one.getValue());
        }
    }

    private Map<String, byte[]> files() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (InputStream packed = EtcdFiles.class.getResourceAsStream("/etcd/killed.zip");
                ZipInputStream in = new ZipInputStream(Objects.requireNonNull(packed))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(("data/" + entry.getName()).replace("data/member/wal", walDir),
                        in.readAllBytes());
            }
        }
        return files;
    }

    /** Asserts that etcd would find its own files, and no others. */
    void assertInPlace(Path folder) throws IOException {
        Map<String, byte[]> files = files();
        files.forEach((name, bytes) -> assertThat(folder.resolve(name)).hasBinaryContent(bytes));
        try (Stream<Path> member = Files.walk(folder.resolve("data/member"));
                Stream<Path> log = Files.list(folder.resolve(walDir))) {
            assertThat(Stream.concat(member, log).filter(Files::isRegularFile))
                    .isSubsetOf(files.keySet().stream().map(folder::resolve).toList());
        }
    }

    /** Asserts that the import has kept etcd's files, once. */
    void assertKept(Path folder) throws IOException {
        files().forEach((name, bytes) -> assertThat(folder.resolve(
                name.replace("data/member", "data/member.etcd").replace("log/wal", "log/wal/etcd")))
                .hasBinaryContent(bytes));
        assertThat(folder.resolve("data/member.etcd-2")).doesNotExist();
    }

    /** Asserts that {@code member} has the history of this etcd, with etcd's hash, and {@code revision} as its latest one. */
    static void assertServes(OneMember member, long revision) {
        HashKVResponse hash = MaintenanceGrpc.newBlockingStub(member.channel())
                .hashKV(HashKVRequest.newBuilder().setRevision(12).build());
        assertThat(hash.getHeader().getRevision()).isEqualTo(revision);
        assertThat(hash.getHash()).isEqualTo(1_631_795_388);
    }

    /** Each file under {@code folder}, with a hash of its content. */
    static Map<Path, Integer> listing(Path folder) throws IOException {
        Map<Path, Integer> listing = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path one : all.toList()) {
                listing.put(one,
                        Files.isRegularFile(one) ? Arrays.hashCode(Files.readAllBytes(one)) : 0);
            }
        }
        return listing;
    }
}
