/** Operates the Helm chart under real kubelets. {@code verification/kubernetes/run} provides the nodes, and runs these tests. */
@NullMarked
package io.jangada.packages.procedures;

import org.jspecify.annotations.NullMarked;
