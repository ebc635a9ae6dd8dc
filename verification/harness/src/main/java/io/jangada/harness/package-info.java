/**
 * Starts members as real processes, and injects faults into their connections. It uses only the JDK, so the tests of every module, the
 * benchmarks and {@code jangada-proof} can share it. It is not API.
 */
@NullMarked
package io.jangada.harness;

import org.jspecify.annotations.NullMarked;
