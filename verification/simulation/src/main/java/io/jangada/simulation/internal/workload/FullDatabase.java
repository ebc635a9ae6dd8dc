// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.time.Duration;

/** Fills a healthy and almost empty cluster up to its quota. Then it compacts and disarms the alarm, as an operator would. */
final class FullDatabase {
    static final int QUOTA_BYTES = 400_000;
    private static final int VALUE_BYTES = 40_000;
    /** Enough for an alarm to commit, or for a compaction to finish. */
    private static final Duration SETTLING = Duration.ofMillis(500);

    private final Script script;
    private int writtenBytes;
    private long revision;

    FullDatabase(Script script) {
        this.script = script;
    }

    Job job() {
        Job fill = this::fill;
        return fill.then(script.pause(SETTLING))
                .then(script.send(() -> new Request.Compact(revision)))
                .then(script.pause(SETTLING))
                .then(put(Response.Refused.class))
                .then(this::disarm)
                .then(put(Response.Done.class));
    }

    private void fill(Runnable done) {
        script.send(script.put("fill", VALUE_BYTES, 0), response -> {
            if (response instanceof Response.Done) {
                writtenBytes += VALUE_BYTES;
                revision = response.revision();
                check(writtenBytes <= QUOTA_BYTES, "a put has succeeded");
                fill(done);
            } else {
                check(writtenBytes >= QUOTA_BYTES - 2 * VALUE_BYTES, "a put got " + response);
                done.run();
            }
        });
    }

    private Job put(Class<? extends Response> expected) {
        return done -> script.send(script.put("fill", VALUE_BYTES, 0), response -> {
            check(expected.isInstance(response), "a put after the compaction got " + response);
            done.run();
        });
    }

    private void disarm(Runnable done) {
        var method = MaintenanceGrpc.getAlarmMethod();
        script.client().insist(method, AlarmRequest.getDefaultInstance(), raised -> {
            check(raised.getAlarmsCount() == 1, "the alarms are " + raised.getAlarmsList());
            AlarmRequest request = AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE)
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(raised.getAlarms(0).getMemberID()).build();
            script.call(method, request).start(done);
        });
    }

    private void check(boolean holds, String seen) {
        if (!holds) {
            throw script.stage().broken("a quota holds until its alarm is disarmed",
                    "with " + writtenBytes + " of " + QUOTA_BYTES + " bytes written, " + seen);
        }
    }
}
