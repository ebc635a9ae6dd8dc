/**
 * {@code jangada bench}: puts any etcd v3 cluster under load, in a closed loop or at a fixed rate, and reports throughput, latency and errors.
 * A few event loops do all the work, so that on a small machine the servers keep most of the cores.
 */
@NullMarked
package io.jangada.cli.bench;

import org.jspecify.annotations.NullMarked;
