// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** A {@link Recorder} with the default lag, whose rounds a test runs one by one. */
final class SteppedRecorder implements AutoCloseable {
    static final Duration ROUND = Duration.ofSeconds(5);

    final Job job;
    final Recorder recorder;
    final Upkeep upkeep;
    boolean hasConditionalWrites = true;
    private final Side side;
    private final AtomicInteger requestCount = new AtomicInteger();
    private Observer observer;
    /** Written by the test; also read by the upkeep's thread. */
    private volatile FaultyDestination.Fault fault = FaultyDestination.Fault.NONE;

    /** Continues the newest chain as a new command does. */
    SteppedRecorder(BackupSite site, OneMember member, Duration keep) throws IOException {
        this(site, member.side(), keep);
    }

    SteppedRecorder(BackupSite site, Side side, Duration keep) throws IOException {
        var counted = new FaultyDestination(site.files.destination(),
                new FaultyDestination.Fault() {
                    @Override
                    public void at(FaultyDestination.Call call) throws IOException {
                        requestCount.addAndGet(call.isDone() ? 0 : 1);
                        fault.at(call);
                    }

                    @Override
                    public boolean hasConditionalWrites() {
                        return hasConditionalWrites;
                    }
                }, new ReentrantReadWriteLock().readLock());
        job = new Job(new ChainFiles(counted, site.files.progress()),
                new BackupSettings(ROUND.multipliedBy(2),
                        Duration.ofHours(6), keep, site.job().settings().tempDir(),
                        site.clock),
                new BackupStatus());
        this.side = side;
        upkeep = new Upkeep(job);
        recorder = new Recorder(job, side, upkeep,
                site.files.chains().getLast().last().orElseThrow());
        recorder.yieldToLiveWriter();
        recorder.follow();
        observer = new Observer(job, side, recorder.tip());
    }

    Round observe() {
        return observer.observe(recorder.last().header());
    }

    Recorder.State round() {
        recorder.observe(observer::observe);
        return recorder.store();
    }

    /** Returns whether the recorder follows the source again. */
    boolean reconnect() {
        recorder.unfollow();
        new Retries(job::say).run(Polling.PATIENCE, side::connect);
        if (!recorder.tryResume()) {
            return false;
        }
        recorder.follow();
        observer.close();
        observer = new Observer(job, side, recorder.tip());
        return true;
    }

    void inject(FaultyDestination.Fault next) {
        fault = next;
    }

    int requestCount() {
        return requestCount.get();
    }

    /** Like a kill, this stores nothing more. */
    @Override
    public void close() {
        upkeep.close();
        observer.close();
        recorder.close();
    }
}
