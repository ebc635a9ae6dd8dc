// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that count a store's keys ({@link KeySurvey}) and bytes ({@link Census}), and passes their results to the apply loop. It
 * ignores a result if the store has closed, or its state was replaced meanwhile. Belongs to the apply loop.
 */
final class BackgroundCounts {
    private record Threads(Executor background, Executor applyLoop) {}

    private final Supplier<ReadView> view;
    private final Supplier<KeyCounts> counts;
    private final Consumer<KeySurvey> surveyed;
    private final Consumer<Usage> correctBytes;
    /** Null before {@link #countKeys}, and after a survey found unreadable rows. */
    private @Nullable Threads forKeys;
    /** Null before {@link #countBytes}. */
    private @Nullable Threads forBytes;
    /** The survey in progress, or null. */
    private @Nullable KeySurvey survey;
    /** The census in progress, or null. Written by the apply loop; read by the thread that closes the store. */
    private volatile @Nullable Census census;
    private boolean closed;

    BackgroundCounts(Supplier<ReadView> view, Supplier<KeyCounts> counts,
            Consumer<KeySurvey> surveyed, Consumer<Usage> correctBytes) {
        this.view = view;
        this.counts = counts;
        this.surveyed = surveyed;
        this.correctBytes = correctBytes;
    }

    void countKeys(Executor background, Executor applyLoop) {
        forKeys = new Threads(background, applyLoop);
        surveyIfWanted();
    }

    void countBytes(Executor background, Executor applyLoop, LiveBytes live) {
        forBytes = new Threads(background, applyLoop);
        beginCensus(live);
    }

    /** Called after the store has published a batch. */
    void written(List<RevisionEvents> changes, AbsentKeys absent) {
        if (survey != null) {
            survey.follow(changes);
        }
        surveyIfWanted();
        if (forKeys != null) {
            absent.maybeScan(counts.get(), view, forKeys.background);
        }
    }

    /** Called after a restore or an import. */
    void replaced(LiveBytes live) {
        survey = null;
        surveyIfWanted();
        beginCensus(live);
    }

    void close() {
        closed = true;
        cancelCensus();
    }

    private void surveyIfWanted() {
        Threads by = forKeys;
        if (by == null || survey != null || !counts.get().wantsSurvey()) {
            return;
        }
        KeySurvey next = new KeySurvey(view.get(), counts.get());
        survey = next;
        try {
            by.background.execute(() -> {
                next.run();
                by.applyLoop.execute(() -> ended(next));
            });
        } catch (RejectedExecutionException _) {
            next.close();
        }
    }

    private void ended(KeySurvey by) {
        if (closed || survey != by) {
            return;
        }
        survey = null;
        if (by.hasFailed()) { // The backend's owner learns of unreadable rows anyway, as does any reader of them.
            forKeys = null;
            return;
        }
        surveyed.accept(by);
        surveyIfWanted();
    }

    private void beginCensus(LiveBytes live) {
        cancelCensus();
        Threads by = forBytes;
        if (by == null) {
            return;
        }
        ReadView base = view.get();
        Census next = new Census(base, live);
        census = next;
        try {
            by.background.execute(() -> next.run()
                    .ifPresent(error -> by.applyLoop.execute(() -> ended(next, error))));
        } catch (RejectedExecutionException _) {
            base.close();
        }
    }

    private void ended(Census by, Usage error) {
        if (census == by) {
            census = null;
            correctBytes.accept(error);
        }
    }

    private void cancelCensus() {
        Census running = census;
        census = null;
        if (running != null) {
            running.cancel();
        }
    }
}
