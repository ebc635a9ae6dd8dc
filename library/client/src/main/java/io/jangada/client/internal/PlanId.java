// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the plan of a recovery by its content, so no host stores plans. It guards against mistakes, and is no secret.
 *
 * @param member the survivor
 * @param generation the generation that the recovery begins
 * @param checksum covers the whole {@link PlanSummary}
 */
public record PlanId(long member, int generation, int checksum) {

    private static final Pattern TEXT = Pattern
            .compile("([0-9a-f]{1,16})-([1-9][0-9]{0,4})-([0-9a-f]{8})");

    /** Reads the result of {@link #toString}. Throws an {@link IllegalArgumentException} for any other text. */
    public static PlanId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a valid plan ID; a plan ID looks like 1-2-89abcdef");
        }
        return new PlanId(Long.parseUnsignedLong(parts.group(1), 16),
                Integer.parseInt(parts.group(2)),
                Integer.parseUnsignedInt(parts.group(3), 16));
    }

    @Override
    public String toString() {
        return "%x-%s-%08x".formatted(member, generation, checksum);
    }
}
