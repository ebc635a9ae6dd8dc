// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.seed;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * A random generator for one part of a run. Its seed depends only on the run's seed and the name of
 * the part. So one part can draw more or fewer numbers without changing the numbers that other
 * parts draw.
 */
public final class Chance {
    private final SplittableRandom random;

    private Chance(long seed) {
        random = new SplittableRandom(seed);
    }

    public static Chance of(long seed, String concern) {
        CRC32C name = new CRC32C();
        name.update(concern.getBytes(StandardCharsets.UTF_8));
        return new Chance(new SplittableRandom(seed ^ name.getValue() << 31).nextLong());
    }

    /** Returns a new generator that depends on this one. */
    public SplittableRandom generator() {
        return random.split();
    }

    /** Returns true once in {@code in} calls, on average. */
    public boolean once(int in) {
        return in > 0 && random.nextInt(in) == 0;
    }

    /** Returns true with a probability of {@code permille} in 1,000. */
    public boolean permille(int permille) {
        return random.nextInt(1_000) < permille;
    }

    /** Returns a number from {@code least} to {@code most}, both included. */
    public int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    /** Returns a number from 0 to {@code bound}, exclusive. */
    public long below(long bound) {
        return random.nextLong(bound);
    }

    /**
     * Returns a time from {@code least} to {@code most}. Short times are more frequent than long
     * ones.
     */
    public long nanos(Duration least, Duration most) {
        double part = random.nextDouble();
        return least.toNanos() + (long) (part * part * part * (most.toNanos() - least.toNanos()));
    }

    /** Returns a time from {@code least} to {@code most}. Short times are more frequent. */
    public Duration span(Duration least, Duration most) {
        return Duration.ofNanos(nanos(least, most));
    }

    public <T> List<T> shuffled(List<T> values) {
        List<T> left = new ArrayList<>(values);
        List<T> drawn = new ArrayList<>();
        while (!left.isEmpty()) {
            drawn.add(left.remove(random.nextInt(left.size())));
        }
        return drawn;
    }

    /** Returns one of {@code values}. */
    public <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
