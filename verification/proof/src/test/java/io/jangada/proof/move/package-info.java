/** Tests of {@code jangada migrate}, with real processes. {@code -Djangada.etcd=PROGRAM} names another etcd than that on the PATH. */
@NullMarked
package io.jangada.proof.move;

import org.jspecify.annotations.NullMarked;
