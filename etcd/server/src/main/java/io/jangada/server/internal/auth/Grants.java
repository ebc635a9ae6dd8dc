// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The sum of the permissions of a user's roles. Immutable.
 *
 * @param isRoot whether one of the roles is root, which permits everything
 * @param readable the keys that the user may read
 * @param writable the keys that the user may write
 */
record Grants(boolean isRoot, KeyRanges readable, KeyRanges writable) {

    static Grants of(boolean isRoot, List<Permission> permissions) {
        return new Grants(isRoot, KeyRanges.of(giving(Need.Mode.READ, permissions)),
                KeyRanges.of(giving(Need.Mode.WRITE, permissions)));
    }

    /** Those of {@code permissions} that give access in {@code mode}. An unknown type gives none (etcd: getMergedPerms). */
    static List<Permission> giving(Need.Mode mode, List<Permission> permissions) {
        return permissions.stream().filter(one -> switch (one.getPermType()) {
            case READ -> mode == Need.Mode.READ;
            case WRITE -> mode == Need.Mode.WRITE;
            case READWRITE -> true;
            case UNRECOGNIZED -> false;
        }).toList();
    }

    /** The first key after {@code key} that lacks one of the permissions of {@code key}. */
    Optional<ByteString> firstLossAfter(ByteString key) {
        return Stream.of(readable, writable).flatMap(keys -> keys.firstGapAfter(key).stream())
                .min(ByteString.unsignedLexicographicalComparator());
    }

    boolean permits(Need.Mode mode, ByteString key, ByteString rangeEnd) {
        return isRoot || switch (mode) {
            case READ -> readable.covers(key, rangeEnd);
            case WRITE -> writable.covers(key, rangeEnd);
        };
    }
}
