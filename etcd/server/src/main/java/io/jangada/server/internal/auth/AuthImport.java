// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.mvcc.HistoryImport;
import io.jangada.server.internal.sizes.EncodedMessage;

/** Writes users and roles into a store that is restored from a backup. Belongs to one thread. */
public final class AuthImport {
    private final HistoryImport into;
    private boolean enabled;
    private long revision = AuthState.NEW.revision();

    /** Writes into {@code into}, which the caller finishes later. */
    public AuthImport(HistoryImport into) {
        this.into = into;
    }

    /** Whether calls will need a user. The default is false. */
    public void enabled(boolean value) {
        enabled = value;
    }

    /** The revision of users and roles. The default is 1. */
    public void revision(long value) {
        revision = value;
    }

    /**
     * Adds a user.
     *
     * @param encoded an authpb.User with this name
     * @throws InvalidProtocolBufferException if it is invalid, or has another name
     */
    public void user(ByteString name, ByteString encoded) throws InvalidProtocolBufferException {
        require(EncodedMessage.parse(User.getDefaultInstance(), encoded).getName().equals(name),
                "user", name);
        into.putMeta(AuthStore.USER.concat(name), encoded);
    }

    /**
     * Adds a role.
     *
     * @param encoded an authpb.Role with this name
     * @throws InvalidProtocolBufferException if it is invalid, or has another name
     */
    public void role(ByteString name, ByteString encoded) throws InvalidProtocolBufferException {
        require(EncodedMessage.parse(Role.getDefaultInstance(), encoded).getName().equals(name),
                "role", name);
        into.putMeta(AuthStore.ROLE.concat(name), encoded);
    }

    private static void require(boolean holds, String what, ByteString name)
            throws InvalidProtocolBufferException {
        if (!holds) {
            throw new InvalidProtocolBufferException(
                    "the snapshot is corrupt: the key " + name.toStringUtf8() + " holds a " + what
                            + " whose name does not match that key");
        }
    }

    /** Writes the two settings above. Call it once, before {@code into} is finished. */
    public void finish() {
        into.putMeta(AuthStore.STATE, AuthStore.stateRow(enabled, revision));
    }
}
