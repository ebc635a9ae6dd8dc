// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import example.queue.JobCommand.Add;
import example.queue.JobCommand.Cancel;
import example.queue.JobCommand.Finish;
import example.queue.JobCommand.Take;
import io.jangada.raftnode.ApplyContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules of the queue. Each leased job has a timer, whose key is the job's ID. */
record Jobs(Sql sql) {
    static final List<String> DEFINITIONS = List.of("""
            CREATE TABLE IF NOT EXISTS jobs (id INTEGER PRIMARY KEY, text TEXT NOT NULL,
                state TEXT NOT NULL DEFAULT 'READY', lease INTEGER NOT NULL DEFAULT 0)""",
            "CREATE INDEX IF NOT EXISTS jobs_by_state ON jobs (state, id)");

    /** The result is empty if no job fits. */
    Optional<Job> apply(JobCommand command, ApplyContext context) {
        return switch (command) {
            case Add(var text) -> {
                context.signal(Protocol.JOB_READY);
                yield change("INSERT INTO jobs (text) VALUES (?)", text);
            }
            case Take(var lease) -> {
                Optional<Job> taken = change("""
                        UPDATE jobs SET state = 'LEASED', lease = lease + 1
                        WHERE id = (SELECT min(id) FROM jobs WHERE state = 'READY')""");
                taken.ifPresent(job -> context.schedule(timer(job), lease));
                yield taken;
            }
            case Finish(var id, var lease) ->
                end(change("UPDATE jobs SET state = 'DONE' WHERE id = ? AND lease = ? AND state = 'LEASED'", id, lease), context);
            case Cancel(var id) -> end(change("UPDATE jobs SET state = 'CANCELLED' WHERE id = ? AND state <> 'DONE'", id), context);
        };
    }

    void expire(String timer, ApplyContext context) {
        sql.run("UPDATE jobs SET state = 'READY' WHERE id = ?", Long.parseLong(timer));
        context.signal(Protocol.JOB_READY);
    }

    long count(Job.State state) {
        return Long.parseLong(sql.value("SELECT count(*) FROM jobs WHERE state = ?", state.name()));
    }

    private Optional<Job> change(String statement, Object... arguments) {
        List<Job> changed = new ArrayList<>();
        sql.query(statement + " RETURNING id, lease, text",
                row -> changed.add(new Job(Long.parseLong(row.get(0)), Long.parseLong(row.get(1)), row.get(2))), arguments);
        return changed.stream().findFirst();
    }

    private static Optional<Job> end(Optional<Job> ended, ApplyContext context) {
        ended.ifPresent(job -> context.cancel(timer(job)));
        return ended;
    }

    private static String timer(Job job) {
        return Long.toString(job.id());
    }
}
