// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal;

import java.time.Duration;
import java.util.List;

/** Random choices that depend only on a seed. */
public interface Dice {
    /** Returns true once in {@code in} calls, on average. */
    boolean once(int in);

    /** Returns a number from {@code least} to {@code most}, both included. */
    int between(int least, int most);

    /** Returns a number from 0 to {@code bound}, exclusive. */
    long below(long bound);

    /** Returns a time from {@code least} to {@code most}. Short times are more frequent. */
    Duration span(Duration least, Duration most);

    /** Returns one of {@code values}. */
    <T> T oneOf(List<T> values);
}
