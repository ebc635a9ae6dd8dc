/** {@code jangada doctor}: checks a machine before a member starts on it, and a cluster that runs. */
@NullMarked
package io.jangada.cli.doctor;

import org.jspecify.annotations.NullMarked;
