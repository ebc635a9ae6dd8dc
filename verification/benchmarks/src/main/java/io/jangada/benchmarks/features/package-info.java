/** Measures each feature of the etcd API on several servers, with a small and a large input. */
@NullMarked
package io.jangada.benchmarks.features;

import org.jspecify.annotations.NullMarked;
