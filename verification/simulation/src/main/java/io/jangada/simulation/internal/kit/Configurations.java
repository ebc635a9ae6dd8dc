// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raft.model.ConfState;

/** Answers questions about a group's configuration. */
public final class Configurations {
    private Configurations() {}

    /** Whether {@code id} is a member in {@code conf}, and stays one when a joint configuration ends. */
    public static boolean isIn(ConfState conf, long id) {
        return conf.voters().contains(id) || conf.learners().contains(id)
                || conf.learnersNext().contains(id);
    }
}
