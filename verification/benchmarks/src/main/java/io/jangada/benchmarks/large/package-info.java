/** Measures a server whose store is larger than its memory: requests, maintenance, new members and backups. */
@NullMarked
package io.jangada.benchmarks.large;

import org.jspecify.annotations.NullMarked;
