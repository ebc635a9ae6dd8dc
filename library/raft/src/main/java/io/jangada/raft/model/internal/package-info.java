/** Building blocks of the values in the model. Not part of the API. */
@NullMarked
package io.jangada.raft.model.internal;

import org.jspecify.annotations.NullMarked;
