// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.confchange.internal;

import io.jangada.raft.quorum.IdSet;
import io.jangada.raft.tracker.ProgressMap;
import io.jangada.raft.tracker.TrackerConfig;

/** The rules of every configuration, checked after each change (etcd raft: checkInvariants). */
final class ConfigRules {
    private ConfigRules() {}

    /** @throws IllegalStateException if a rule is broken, which is a bug */
    static void check(Changed changed) {
        TrackerConfig config = changed.config();
        ProgressMap progress = changed.progress();
        IdSet members = config.voters().voters().union(config.learners())
                .union(config.learnersNext());
        require(members.equals(progress.ids()),
                "the progress tracker must contain every member and no other ID", config);
        for (int i = 0; i < progress.size(); i++) {
            require(progress.at(i).isLearner() == config.learners().contains(members.at(i)),
                    "the progress tracker and the configuration must have the same learners",
                    config);
        }
        for (int i = 0; i < config.learners().size(); i++) {
            require(!config.isVoter(config.learners().at(i)), "a learner must not be a voter",
                    config);
        }
        for (int i = 0; i < config.learnersNext().size(); i++) {
            require(config.outgoing().contains(config.learnersNext().at(i)),
                    "each member of learnersNext must be an outgoing voter", config);
        }
        require(config.isJoint() || (config.learnersNext().isEmpty() && !config.autoLeave()),
                "only a joint configuration can have autoLeave or learnersNext", config);
    }

    private static void require(boolean holds, String rule, TrackerConfig config) {
        if (!holds) {
            throw new IllegalStateException(rule + ": " + config);
        }
    }
}
