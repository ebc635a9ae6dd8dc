// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.util.List;

/** The permissions that a request needs. Immutable. */
public sealed interface Need {
    /** The permissions for the keys, leases or names in {@code request}. A request of a type that has no such rule needs the role root. */
    static Need of(MessageLite request) {
        return RequestNeeds.of(request);
    }

    /** The permissions for the keys that {@code response} reveals, beyond those that its request names. */
    static Need toSee(MessageLite response) {
        return RequestNeeds.told(response);
    }

    /** No user is needed. */
    record Nothing() implements Need {}

    /** Any token or certificate, even if no user has its name. */
    record AnyUser() implements Need {}

    /** The role root. */
    record Root() implements Need {}

    /** The user {@code user} itself, or the role root. */
    record Self(String user) implements Need {}

    /** A user who has {@code role}, or the role root. */
    record OwnRole(String role) implements Need {}

    /** A user with all of these permissions for keys. */
    record Keys(List<KeyAccess> all) implements Need {
        public Keys {
            all = List.copyOf(all);
        }
    }

    /** The kind of access. */
    enum Mode {
        /** The request reveals values, or whether keys exist. */
        READ,
        /** The request changes the keys. */
        WRITE
    }

    /** Access to certain keys. */
    sealed interface KeyAccess {

        /** Access to the keys of a request; {@code rangeEnd} has the same meaning as in a range request. */
        record Range(Mode mode, ByteString key, ByteString rangeEnd) implements KeyAccess {}

        /** Access to {@code key} because it is attached to a lease. */
        record Attached(Mode mode, ByteString key) implements KeyAccess {}

        /** Access to all keys that are attached to the lease {@code id} at the time of the check. */
        record OfLease(Mode mode, long id) implements KeyAccess {}
    }
}
