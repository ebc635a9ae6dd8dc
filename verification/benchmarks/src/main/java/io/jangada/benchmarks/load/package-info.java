/** What the benchmarks of embedded libraries share: a closed loop of proposals, and state machines that count them. */
@NullMarked
package io.jangada.benchmarks.load;

import org.jspecify.annotations.NullMarked;
