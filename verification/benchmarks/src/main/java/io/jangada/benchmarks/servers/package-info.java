/** Measures servers of the etcd API beside each other. */
@NullMarked
package io.jangada.benchmarks.servers;

import org.jspecify.annotations.NullMarked;
