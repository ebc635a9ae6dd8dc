// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import java.util.Locale;

/** Sizes for people, as etcdctl prints them. Pure. */
public final class ByteSizes {
    private static final String[] SIZES = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private ByteSizes() {}

    /**
     * A size in decimal units: {@code 12 kB}, {@code 1.3 MB}.
     *
     * @param bytes not negative
     */
    public static String text(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = 0;
        double value = bytes;
        while (value >= 1000 && unit < SIZES.length - 1) {
            value /= 1000;
            unit++;
        }
        double rounded = Math.floor(value * 10 + 0.5) / 10;
        return (rounded < 10
                ? String.format(Locale.ROOT, "%.1f", rounded)
                : Long.toString((long) Math.rint(rounded))) + " " + SIZES[unit];
    }
}
