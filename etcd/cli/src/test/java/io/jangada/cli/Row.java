// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/** Marks a test as the scenario for a row of docs/server/troubleshooting.md. The test gets a {@link Scene}. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("thorough")
@ExtendWith(Scene.Stage.class)
@interface Row {
    /** The message that the scenario brings about, as the row's first column quotes it. */
    String value();

    /** Marks a scenario that runs only with {@code -Djangada.rows=all}: it waits for a long time limit, or needs special processes. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIfSystemProperty(named = "jangada.rows", matches = "all", disabledReason = "needs -Djangada.rows=all")
    @interface Slow {}
}
