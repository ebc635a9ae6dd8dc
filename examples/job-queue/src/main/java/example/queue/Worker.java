// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.client.CallResult;
import io.jangada.client.RaftClient;
import io.jangada.client.ReadAnswer;
import io.jangada.client.Refusal;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import java.time.Duration;

/** Takes job after job, and prints each. If it dies, another worker gets its job when the lease has ended. */
record Worker(RaftClient client, Duration lease) {
    private static final Bytes READY = Bytes.utf8("ready");

    void run() {
        while (true) {
            switch (client.call(Main.GROUP, Bytes.utf8("take " + lease.toMillis())).join()) {
                case CallResult.Applied none when none.result().isEmpty() -> awaitJob(none.index());
                case CallResult.Applied taken -> work(taken.result().toUtf8().split(" ", 3));
                case CallResult.Refused refused when refused.reason() != Refusal.UNAVAILABLE ->
                    throw new IllegalStateException(refused.explanation());
                case CallResult other -> System.err.println("no job taken: " + other);
            }
        }
    }

    private void work(String[] job) {
        System.out.println("working on " + job[0] + ": " + job[2]);
        CallResult result = client.call(Main.GROUP, Bytes.utf8("finish " + job[0] + " " + job[1])).join();
        if (result instanceof CallResult.Applied applied && !applied.result().isEmpty()) {
            System.out.println("finished " + job[0]);
        }
    }

    /** Waits for changes until a job is ready. After a quiet time it gives up, because the next take may find a lease that has ended. */
    private void awaitJob(long index) {
        long seen = index;
        while (client.read(Main.GROUP, Consistency.atLeast(seen + 1), READY, lease).join()
                instanceof ReadAnswer.Answered ready && ready.value().toUtf8().equals("0")) {
            seen = ready.index();
        }
    }
}
