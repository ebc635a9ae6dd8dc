// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Records how far a member has come in replacing its data with the other members'. {@link Quarantine} explains the steps. Thread-safe. */
public interface RebuildSteps {
    /** The recorded step. */
    Quarantine.Step step();

    /** The peer URLs of the members to ask, by ID; empty in the step NONE. */
    Map<Long, List<String>> peerUrls();

    /** Records {@code next}, and the peer URLs of the members to ask. */
    void record(Quarantine.Step next, Map<Long, List<String>> urls) throws IOException;

    /** Sets the state aside at once. It must not be open. */
    void setStateAside(Map<Long, List<String>> urls) throws IOException;

    /** The data that was set aside is replaced. */
    void end() throws IOException;

    /** Whether the state has replaced one that was set aside. */
    default boolean isStateReplaced() {
        return step() != Quarantine.Step.NONE;
    }
}
