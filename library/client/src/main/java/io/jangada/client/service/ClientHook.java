// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import java.util.Optional;

/**
 * Stands between the clients and a group. Use it to check rights, to refuse invalid commands, and to add what a state machine must not find
 * out by itself, such as the time. The service's one thread calls it, so it must not block, and must not read the group's state. An
 * exception refuses the request.
 */
@FunctionalInterface
public interface ClientHook {
    /**
     * Decides on one attempt of a call. A client may send the same call to several hosts; the group applies the attempt that reaches its log
     * first. The hook does not see a command whose client names a later version than this host's.
     */
    Admission admit(ClientRequest command);

    /** Why to refuse {@code query}; by default, nothing. */
    default Optional<String> refuseQuery(ClientRequest query) {
        return Optional.empty();
    }

    /**
     * Why to refuse a wait for the key whose UTF-8 bytes are the body of {@code key}. A wait tells its caller when that key changes. So by
     * default, {@link #refuseQuery} decides.
     */
    default Optional<String> refuseWait(ClientRequest key) {
        return refuseQuery(key);
    }
}
