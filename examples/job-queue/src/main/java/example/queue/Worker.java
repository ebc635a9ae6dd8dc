// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import example.queue.JobCommand.Finish;
import example.queue.JobCommand.Take;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.TypedGroup;
import java.time.Duration;
import java.util.Optional;

/** Takes job after job, and prints each. If it dies, another worker gets its job when the lease has expired. */
record Worker(TypedGroup<JobCommand, Optional<Job>, Job.State, Long> queue, Duration lease) {

    void run() throws CallException, InterruptedException {
        long seen = 0;
        while (true) {
            try {
                Optional<Job> taken = queue.call(new Take(lease));
                if (taken.isPresent()) {
                    work(taken.get());
                } else {
                    seen = queue.await(Protocol.JOB_READY, seen, Duration.ofHours(1)).index();
                }
            } catch (CallException failure) {
                if (failure instanceof CallException.Refused refused && !refused.retry()) {
                    throw refused;
                }
                // If this leaves a job leased, its timer makes it ready again.
                System.err.println(failure.getMessage());
                Thread.sleep(100);
            }
        }
    }

    private void work(Job job) throws CallException, InterruptedException {
        System.out.println("working on " + job.id() + ": " + job.text());
        if (queue.call(new Finish(job.id(), job.lease())).isPresent()) {
            System.out.println("finished " + job.id());
        }
    }
}
