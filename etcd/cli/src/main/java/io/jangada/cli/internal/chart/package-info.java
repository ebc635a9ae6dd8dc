// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The programs of the Helm chart.
 *
 * <p>{@link io.jangada.cli.internal.chart.RolloutCommand} restarts pods, and adds and removes members, without losing quorum (ADR 23). It
 * keeps no state: it inspects the Helm release, takes one step, and inspects it again. So it may be killed at any moment.
 *
 * <p>{@link io.jangada.cli.internal.chart.PodStart} holds back a member with an empty volume until it may bootstrap or join a cluster.
 * {@code FoundingRules} explains when.
 *
 * <p>The scripts of the backup and restore jobs call {@link io.jangada.cli.internal.chart.HistoryCommand} and
 * {@link io.jangada.cli.internal.chart.RestoreCommand}.
 */
@NullMarked
package io.jangada.cli.internal.chart;

import org.jspecify.annotations.NullMarked;
