// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import java.time.Duration;
import java.util.List;

/** See {@link GroupDetails}. */
public record MemberDetails(long group, int generation, int version, RaftStatus status,
        List<FollowerDetails> followers, List<GroupProblem> problems) implements GroupDetails {

    public MemberDetails {
        followers = List.copyOf(followers);
        problems = List.copyOf(problems);
    }

    /** See {@link FollowerDetails}. */
    public record Follower(long memberId, long match, long lagEntries,
            Duration sinceContact) implements FollowerDetails {}

    /** See {@link GroupProblem}. The constructor cuts a long explanation, which may quote the application. */
    public record Problem(String kind, String explanation) implements GroupProblem {
        /**
         * Bounds the size of a response that lists many groups. Jangada's own texts must fit, with their paths and member lists, because
         * they end in advice. This is no limit of the protocol: a client of release 0.5.0 reads any length, and keeps 500 characters.
         */
        public static final int CHARS_MAX = 2_000;

        public Problem {
            explanation = explanation.substring(0, Math.min(explanation.length(), CHARS_MAX));
        }
    }
}
