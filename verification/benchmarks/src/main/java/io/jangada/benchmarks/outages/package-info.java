/** Measures for how long a cluster takes no write after a fault, beside etcd. */
@NullMarked
package io.jangada.benchmarks.outages;

import org.jspecify.annotations.NullMarked;
