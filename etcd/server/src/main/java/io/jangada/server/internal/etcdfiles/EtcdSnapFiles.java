// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.api.membership.Member;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the members from the {@code .snap} files beside etcd's database. Such a file has a Raft snapshot: the ConfState gives the IDs and
 * their roles, and the v2 store gives URLs, names and removed IDs (etcd: api/snap, membership.membersFromStore). Stateless; blocks.
 */
final class EtcdSnapFiles {
    /** A file is in memory three times. It has a few kilobytes, unless the v2 store has keys. */
    static final long FILE_BYTES_MAX = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdSnapFiles.class);
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.snap");

    private static final int FILE_CRC = 1;
    private static final int FILE_SNAPSHOT = 2;
    private static final int SNAPSHOT_STORE = 1;
    private static final int SNAPSHOT_METADATA = 2;
    private static final int METADATA_CONF_STATE = 1;
    private static final int METADATA_INDEX = 2;
    private static final int METADATA_TERM = 3;
    private static final int VOTERS = 1;
    private static final int LEARNERS = 2;

    private record Store(@SerializedName("Root") @Nullable Root root) {}

    private record Root(@SerializedName("Children") @Nullable Namespaces namespaces) {}

    /** Gson skips the other namespace, "1", which has the users' keys. */
    private record Namespaces(@SerializedName("0") @Nullable Node cluster) {}

    private record Node(@SerializedName("Value") @Nullable String value,
            @SerializedName("Children") @Nullable Map<String, Node> children) {
        static final Node MISSING = new Node(null, null);

        Node child(String name) {
            return children == null
                    ? MISSING
                    : Objects.requireNonNullElse(children.get(name), MISSING);
        }

        Set<String> names() {
            return children == null ? Set.of() : children.keySet();
        }

        MemberJson json() throws EntryRefusedException {
            return MemberJson.parse(ByteString.copyFromUtf8(value == null ? "{}" : value));
        }
    }

    private EtcdSnapFiles() {}

    /**
     * The cluster in the newest snapshot up to {@code indexMax}, or an empty cluster at index 0. Like etcd, it skips damaged files. A member
     * that the v2 store lacks has no peer URLs.
     */
    static KnownMembers newest(Path directory, long indexMax) throws IOException {
        for (Path file : newestFirst(directory)) {
            try {
                KnownMembers known = members(read(file));
                if (known.cluster().applied().index() <= indexMax) {
                    return known;
                }
            } catch (EntryRefusedException | JsonParseException | NumberFormatException _) {
                LOGGER.warn(
                        "skipped a corrupt etcd snapshot file during the import, looking for an older one file={}",
                        file);
            }
        }
        return new KnownMembers(new StoredCluster(List.of(), Set.of(), new EntryId(0, 0)));
    }

    private static List<Path> newestFirst(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted(Comparator.reverseOrder()).toList();
        }
    }

    private static Fields read(Path file) throws IOException, EntryRefusedException {
        long bytes = Files.size(file);
        if (bytes > FILE_BYTES_MAX) {
            throw new IOException(
                    "etcd's snapshot " + file + " has " + bytes + " bytes, but the limit is "
                            + FILE_BYTES_MAX
                            + " (an eighth of the heap, and at most 1 GiB): increase the heap, or"
                            + " migrate with snapshot save and snapshot restore");
        }
        Fields content = Fields.parse(UnsafeByteOperations.unsafeWrap(Files.readAllBytes(file)));
        ByteString snapshot = content.bytes(FILE_SNAPSHOT);
        CRC32C crc = new CRC32C();
        crc.update(snapshot.asReadOnlyByteBuffer());
        if (snapshot.isEmpty() || crc.getValue() != content.number(FILE_CRC)) {
            throw new EntryRefusedException("a wrong checksum");
        }
        return Fields.parse(snapshot);
    }

    private static KnownMembers members(Fields snapshot) throws EntryRefusedException {
        Fields metadata = Fields.parse(snapshot.bytes(SNAPSHOT_METADATA));
        Fields confState = Fields.parse(metadata.bytes(METADATA_CONF_STATE));
        Node store = clusterNode(snapshot.bytes(SNAPSHOT_STORE));
        List<Member> members = new ArrayList<>();
        Set<Long> updatedLearners = new HashSet<>();
        for (int role : List.of(VOTERS, LEARNERS)) {
            for (long id : confState.numbers(role)) {
                Node node = store.child("members").child(Long.toHexString(id));
                Member.Builder member = node.child("raftAttributes").json().member(id).toBuilder()
                        .setMemberAttributes(node.child("attributes").json().attributes());
                if (role == LEARNERS && !member.getRaftAttributes().getIsLearner()) {
                    updatedLearners.add(id);
                }
                member.getRaftAttributesBuilder().setIsLearner(role == LEARNERS);
                members.add(member.build());
            }
        }
        members.sort(Comparator.comparing(Member::getID, Long::compareUnsigned));
        // etcd 3.6 writes the v2 store from its database, which may be ahead of the snapshot.
        Roles roles = Roles.of(members);
        Set<Long> removed = store.child("removed_members").names().stream()
                .map(hex -> Long.parseUnsignedLong(hex, 16)).filter(id -> !roles.contains(id))
                .collect(Collectors.toSet());
        return new KnownMembers(new StoredCluster(members, removed,
                new EntryId(metadata.number(METADATA_TERM), metadata.number(METADATA_INDEX))),
                updatedLearners);
    }

    private static Node clusterNode(ByteString json) {
        Store store = new Gson().fromJson(
                new InputStreamReader(json.newInput(), StandardCharsets.UTF_8), Store.class);
        return Optional.ofNullable(store).map(Store::root).map(Root::namespaces)
                .map(Namespaces::cluster).orElse(Node.MISSING);
    }
}
