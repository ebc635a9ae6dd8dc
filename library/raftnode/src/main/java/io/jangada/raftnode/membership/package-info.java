// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Runs membership changes.
 *
 * <ul>
 * <li>A follower forwards the whole call to the leader, because its own member list may be stale. With a stale list, it could add an
 *     existing voter as a learner, which would demote that voter. A member that is not the leader refuses a forwarded call.
 * <li>The leader first makes a linearizable read ({@link MembershipSteps#currentView}), and validates each step again just before it proposes it. It drops
 *     the step if the leader or the membership has changed since, through a concurrent call or a repair.
 * <li>A leader that must remove itself first transfers leadership, and then forwards the call to its successor. If a leader loses
 *     leadership for any other reason, it forwards its unfinished removals, but no other calls.
 * </ul>
 */
@NullMarked
package io.jangada.raftnode.membership;

import org.jspecify.annotations.NullMarked;
