/**
 * The program of the Helm chart's jobs. It restarts pods, and adds and removes members, without taking the quorum (ADR 23). It keeps no
 * state: it looks at the release, takes one step, and looks again. So it may be killed at any moment.
 */
@NullMarked
package io.jangada.cli.internal.chart;

import org.jspecify.annotations.NullMarked;
