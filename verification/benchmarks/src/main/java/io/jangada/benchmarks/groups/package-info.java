/**
 * Many groups in three processes, beside SOFAJRaft and Apache Ratis. {@link io.jangada.benchmarks.groups.Groups} runs a
 * {@link io.jangada.benchmarks.groups.Trial} for each system and number of groups. {@link io.jangada.benchmarks.groups.HostRun} is the
 * program of each host.
 */
@NullMarked
package io.jangada.benchmarks.groups;

import org.jspecify.annotations.NullMarked;
