/** Answers that are too large for memory: the services announce them, and the client ports write them part by part. */
@NullMarked
package io.jangada.server.answer;

import org.jspecify.annotations.NullMarked;
