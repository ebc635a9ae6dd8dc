/**
 * The engine of {@code jangada migrate}. {@link Check}, {@link Follow} and {@link Switch} move a running cluster, the source, to another one,
 * the target (ADR 27). One of the two may be etcd. The commands keep no state of their own, so they may be killed at any moment.
 *
 * <p>Unless a class says otherwise, it belongs to the command's thread, and blocks it. A {@code StatusRuntimeException} is worth a
 * retry; a {@code CommandFailure} needs the operator.
 */
@NullMarked
package io.jangada.migrate;

import org.jspecify.annotations.NullMarked;
