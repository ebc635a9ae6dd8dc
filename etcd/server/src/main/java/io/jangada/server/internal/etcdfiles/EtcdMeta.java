// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The storage version and the copy of Raft's ConfState in etcd's database (etcd: server/storage/schema). For one thread. */
final class EtcdMeta implements BoltVisitor {
    private final Map<String, String> rows = new HashMap<>();

    private record ConfStateJson(@Nullable List<BigInteger> voters,
            @Nullable List<BigInteger> learners) {}

    private EtcdMeta() {}

    static EtcdMeta read(Path database) throws IOException {
        EtcdMeta meta = new EtcdMeta();
        try (FileChannel file = FileChannel.open(database)) {
            BoltReader.open(file, file.size()).read("meta"::equals, meta);
        }
        return meta;
    }

    @Override
    public void bucket(String name) {}

    @Override
    public void row(ByteBuffer key, ByteBuffer value) {
        rows.put(StandardCharsets.UTF_8.decode(key).toString(),
                StandardCharsets.UTF_8.decode(value).toString());
    }

    /** Whether the database has the format of a release such as "3.6". etcd 3.5 writes no version. */
    boolean hasVersion(String minor) {
        return rows.getOrDefault("storageVersion", "3.5.0").startsWith(minor + ".");
    }

    /** The roles after the last change that etcd 3.5 or later applied to this database. After a restore, they are the old cluster's. */
    Optional<Roles> confState() throws UnknownMembersException {
        try {
            return Optional
                    .ofNullable(new Gson().fromJson(rows.getOrDefault("confState", ""),
                            ConfStateJson.class))
                    .map(json -> new Roles(ids(json.voters()), ids(json.learners())));
        } catch (JsonParseException malformed) {
            throw new UnknownMembersException(
                    "the Raft configuration (confState) in etcd's database is corrupt", malformed);
        }
    }

    private static Set<Long> ids(@Nullable List<BigInteger> unsigned) {
        return unsigned == null
                ? Set.of()
                : unsigned.stream().filter(Objects::nonNull).map(BigInteger::longValue)
                        .collect(Collectors.toSet());
    }
}
