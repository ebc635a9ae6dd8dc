// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.loops.GuardedFuture;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Works on the data of groups that a failure has stopped, and that the application has not touched since. Thread-safe; never blocks. */
record FailedGroups(OpenHost host, GroupData data, LifeCycle lifeCycle) {

    /** Runs {@code change} in the background, once a stopped {@code node} has ended its last task. It stays in the registry. */
    <T> CompletableFuture<T> atRest(RunningNode<?> node, GroupData.Change<T> change) {
        long group = node.group().id();
        CompletableFuture<T> result = new GuardedFuture<>();
        Runnable work = () -> {
            try {
                result.complete(lifeCycle.locked(group, () -> {
                    if (host.groups.get(group) != node) {
                        throw new IllegalStateException("group " + group
                                + " was restarted, destroyed or otherwise changed after this RaftNode stopped: if"
                                + " the group is running again, use its new RaftNode");
                    }
                    data.release(group);
                    return change.make();
                }));
            } catch (IOException | RuntimeException | StackOverflowError | LinkageError
                    | AssertionError failed) {
                result.completeExceptionally(failed);
            }
        };
        CompletableFuture<?> unusedEnd = node.released().thenRun(() -> {
            if (!host.fileTasks.maybeExecute(host.settings.loops().background(), work)) {
                result.completeExceptionally(GroupData.hostClosed(data.memberId()));
            }
        });
        return result;
    }
}
