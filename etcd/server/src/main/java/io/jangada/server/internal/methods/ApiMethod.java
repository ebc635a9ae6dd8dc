// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.methods;

import io.jangada.api.etcd.KVGrpc;
import java.util.List;
import java.util.Set;

/**
 * A row of the {@link MethodTable}: all that a member knows about a method before its handler runs. Immutable.
 *
 * @param name the full name, {@code package.Service/Method}
 * @param jsonPaths its paths under {@code /v3/}; the first is the usual one. Only etcd's own services may have any
 */
public record ApiMethod(String name, Effect effect, Permission permission, Checked checked,
        OnLearner onLearner, OnStandby onStandby, OnCorrupt onCorrupt, AuditClass auditClass,
        Set<Trait> traits,
        List<String> jsonPaths) {
    /** What a call does with the member's state. */
    public enum Effect {
        /** It reads the store, and may take a reader thread. A member that sheds such a call reports a refusal. */
        SCAN,
        /** It changes nothing, and is no scan. */
        READ,
        /** Its log entry alone decides the response. So it does not wait for a lazy member. */
        WRITE,
        /** The leader decides the response. This member reads only the lease's keys, to check the permission. */
        RENEWAL,
        /** It may both read and write. */
        MIXED
    }

    /** Who may call the method while authentication is on. */
    public enum Permission {
        /** It needs no credential. */
        ANYONE,
        /** It needs any valid credential. */
        ANY_USER,
        /** The keys, leases or names in the request decide. */
        BY_REQUEST,
        /** It needs the role root. */
        ROOT,
        /** The member refuses every call, also while authentication is off. */
        NOBODY
    }

    /** When the member checks the permission. */
    public enum Checked {
        /** For each request. The state machine checks a resulting entry again. */
        ONCE,
        /** Also for each response, since responses show the current data. */
        RESPONSES,
        /** Also while the call waits in a queue. Its service checks once more at the end of the wait. */
        WAITING,
        /** For each request. The service reports refusals within its stream, and checks again itself. */
        IN_STREAM
    }

    /** Whether a learner serves the method. It refuses most, as in etcd, so that clients take another member. */
    public enum OnLearner {
        YES, NO,
        /** Only if the request asks for a serializable read. */
        SERIALIZABLE
    }

    /** Whether a standby lets a call begin. Its state machine refuses the writes, and the KV service the linearizable reads. */
    public enum OnStandby {
        YES, NO,
        /** Not while a snapshot fills the store: missing keys would mislead the client. */
        FILLED
    }

    /**
     * Whether a member with a CORRUPT alarm serves the method. It serves what operators need; etcd also serves reads. A member that has lost
     * data serves the same methods, except those that need a {@linkplain OnStandby#FILLED filled} store.
     */
    public enum OnCorrupt {
        YES, NO
    }

    /** What sets a few methods apart. */
    public enum Trait {
        /** The console calls it even if it may not edit. */
        CONSOLE,
        /** No rate limit applies. Locks and probes depend on it, or an operator who shares a flooding client's address. */
        UNLIMITED,
        /** Only the current users and roles may deny it, so a member catches up before it does. For keys and leases, the request decides that. */
        CURRENT,
        /** Its stream ends by itself, so a clean stop waits for it. */
        FINITE,
        /** The console may show a call as the next write. */
        TRACED
    }

    public ApiMethod {
        traits = Set.copyOf(traits);
        jsonPaths = List.copyOf(jsonPaths);
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether the method belongs to the KV service. */
    public boolean isKv() {
        return name.startsWith(KVGrpc.SERVICE_NAME + "/");
    }
}
